/** Finds the lint and type commands in workflows, Makefiles and tox.ini. */
import { make } from './ecosystems/make.ts';
import { iniList } from './ecosystems/python-requirements.ts';
import { commandsOf, isLintCommand, isPlain, LINT_NAME, NO_CHECK } from './lint-commands.ts';
import { type Folder, keysAt, textAt, textsAt, valueAt } from './project.ts';

export const WORKFLOWS = /^\.(gitea|forgejo|github)\/workflows\/[^/]+\.ya?ml$/;
const EVENTS = new Set(['push', 'pull_request', 'pull_request_target', 'merge_group', 'workflow_call']);
const LINT_ACTION =
  /^[\w.-]+\/[\w./-]*(lint|clippy|rustfmt|ruff|black|mypy|pyright|flake8|staticcheck|shellcheck|prek)|^pre-commit\//i;
/** These actions check commit messages, or only install a program. */
const OTHER_ACTION = /commit-?lint|setup|install|title/i;
/** After such a line, the other lines of a script cannot run alone. */
const CHANGES_SHELL = /^(cd|pushd|export|source|\.|set \+e|if|for|while|case)( |$)|^\w+=\S*$|<</;

export interface Linter {
  readonly command: string;
  readonly file: string;
  /** The folder in which it runs. Empty for the root. */
  readonly folder: string;
  /** False when it needs something of its surroundings, or when its failure does not count there. */
  readonly standsAlone: boolean;
  /** The make target or the tox environment that it is a part of. */
  readonly partOf?: string;
}

/** @param folders the root, and the folders of projects */
export function findLinters(root: Folder, folders: readonly Folder[]): Linter[] {
  const declared = folders.flatMap((folder) => [...ofMakefile(folder), ...ofTox(folder)]);
  const isDeclared = ({ command, folder }: Linter): boolean => {
    const name = /(?:^make|\btox -e) ?(\S+)$/.exec(command)?.[1];
    return name !== undefined && declared.some((it) => it.partOf === name && it.folder === folder);
  };
  const ofWorkflows = root.paths
    .filter((path) => WORKFLOWS.test(path))
    .flatMap((path) => ofWorkflow(root, path));
  const hooks = root.find('.pre-commit-config.yaml');
  const hasHooks = hooks !== undefined && !ofWorkflows.some(({ command }) => /pre-commit|prek/.test(command));
  return [
    ...ofWorkflows.filter((linter) => !isDeclared(linter)),
    ...declared,
    ...(hasHooks ? [{ command: 'pre-commit run', file: hooks, folder: '', standsAlone: false }] : []),
  ];
}

function ofWorkflow(root: Folder, file: string): Linter[] {
  const workflow = root.yaml(file);
  if (![...textsAt(workflow, 'on'), ...keysAt(workflow, 'on')].some((event) => EVENTS.has(event))) return [];
  return keysAt(workflow, 'jobs').flatMap((name) => {
    const job = valueAt(workflow, 'jobs', name);
    const steps = [valueAt(job, 'steps')].flat();
    const isNightly = steps.some((step) =>
      /nightly/.test(`${textAt(step, 'uses')} ${textAt(step, 'with', 'toolchain')}`),
    );
    return steps.flatMap((step): Linter[] => {
      const [place = ''] = [
        step,
        valueAt(job, 'defaults', 'run'),
        valueAt(workflow, 'defaults', 'run'),
      ].flatMap((it) => textAt(it, 'working-directory') ?? []);
      const folder = place.replace(/^\.(\/|$)/, '').replace(/\/$/, '');
      const action = textAt(step, 'uses')?.replace(/@.*/, '') ?? '';
      if (LINT_ACTION.test(action) && !OTHER_ACTION.test(action))
        return [{ command: action, file, folder: '', standsAlone: false }];
      const commands = commandsOf(textAt(step, 'run') ?? '');
      const mayFail = [step, job].some((it) => Boolean(valueAt(it, 'continue-on-error')));
      const standsAlone =
        !mayFail &&
        !isNightly &&
        valueAt(step, 'env') === undefined &&
        !commands.some((it) => CHANGES_SHELL.test(it));
      const linters = commands
        .filter(isLintCommand)
        .map((command) => ({ command, file, folder, standsAlone }));
      // The name of a step also shows a linter that WHOOSH does not know.
      const title = textAt(step, 'name') ?? '';
      const last = commands.at(-1);
      if (
        linters.length > 0 ||
        last === undefined ||
        !/^(run )?(lint(ers?|ing)?|type[- ]?check(ing)?)$/i.test(title)
      )
        return linters;
      return [{ command: last, file, folder, standsAlone: false }];
    });
  });
}

/** A recipe of plain lint commands is used without make. Another one may download or need programs. */
function ofMakefile(folder: Folder): Linter[] {
  const path = folder.paths.find((it) => make.reads.test(it)) ?? '';
  const rules = folder.text(path).matchAll(/^([\w-]+) *:(?![:=])([^=#\n]*)(?:#.*)?$((?:\n\t.*)*)/gm);
  return [...rules].flatMap(([, target = '', prerequisites = '', recipe = '']) => {
    if (!LINT_NAME.test(target) || NO_CHECK.test(target)) return [];
    const commands = commandsOf(recipe.replaceAll('\t@', '')).filter((it) => !it.startsWith('echo '));
    const standsAlone =
      prerequisites.trim() === '' && commands.every((it) => isPlain(it) && isLintCommand(it));
    const source = { file: folder.pathOf(path), folder: folder.name, standsAlone, partOf: target };
    return (standsAlone ? commands : [`make ${target}`]).map((command) => ({ ...source, command }));
  });
}

/** An environment has dependencies of its own, such as type stubs and plugins. So its commands do not stand alone. */
function ofTox(folder: Folder): Linter[] {
  const text = folder.text('tox.ini');
  return [...text.matchAll(/^\[testenv:([\w-]+)\]/gm)].flatMap(([, name = '']) => {
    if (!LINT_NAME.test(name) && !iniList(text, `testenv:${name}`, 'commands').some(isLintCommand)) return [];
    const source = { file: folder.pathOf('tox.ini'), folder: folder.name, standsAlone: false, partOf: name };
    return NO_CHECK.test(name) ? [] : [{ ...source, command: `tox -e ${name}` }];
  });
}
