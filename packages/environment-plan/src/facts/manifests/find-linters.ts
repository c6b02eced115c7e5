/** Finds the lint and type commands in workflows, and in the files of task runners. */
import {
  commandsOf,
  findDeclaredLinters,
  type Folder,
  isLintAction,
  keysAt,
  LINT_RULES,
  type Linter,
  textAt,
  textsAt,
  valueAt,
} from '@whoosh/ecosystems';
import { listWorkflows } from '../../repository/ci-files.ts';

const EVENTS = new Set(['push', 'pull_request', 'pull_request_target', 'merge_group', 'workflow_call']);
/** These actions check commit messages, or only install a program. */
const OTHER_ACTION = /commit-?lint|setup|install|title/i;
/** After a line such as `cd web` or `export A=1`, the other lines of a script cannot run alone. */
const CHANGES_SHELL = /^(cd|pushd|export|source|\.|set \+e|if|for|while|case)( |$)|^\w+=\S*$|<</;

/** @param folders the root, and the folders of projects */
export function findLinters(root: Folder, folders: readonly Folder[]): Linter[] {
  const declared = folders.flatMap(findDeclaredLinters);
  const isDeclared = ({ command, folder }: Linter): boolean =>
    declared.some((it) => it.folder === folder && it.startedBy?.test(command));
  const ofWorkflows = listWorkflows(root.paths).active.flatMap((path) => ofWorkflow(root, path));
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
      const [written = ''] = [
        step,
        valueAt(job, 'defaults', 'run'),
        valueAt(workflow, 'defaults', 'run'),
      ].flatMap((it) => textAt(it, 'working-directory') ?? []);
      const folder = written.replace(/^\.(\/|$)/, '').replace(/\/$/, '');
      const action = textAt(step, 'uses')?.replace(/@.*/, '') ?? '';
      if (isLintAction(action) && !OTHER_ACTION.test(action))
        return [{ command: action, file, folder: '', standsAlone: false }];
      const commands = commandsOf(textAt(step, 'run') ?? '');
      const mayFail = [step, job].some((it) => Boolean(valueAt(it, 'continue-on-error')));
      const standsAlone =
        !mayFail &&
        !isNightly &&
        valueAt(step, 'env') === undefined &&
        !commands.some((it) => CHANGES_SHELL.test(it));
      const linters = commands
        .filter((command) => LINT_RULES.isLintCommand(command))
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
