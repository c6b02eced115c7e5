import { commandsOf, LINT_RULES, type Linter, type ProjectCheck } from '@whoosh/ecosystems';
import { type RulesFile } from '@whoosh/repository-rules';
import { truncate } from '@whoosh/stdx';
import { type JobLine } from '../facts/ci/translate/job-facts.ts';
import { type Facts } from '../facts/facts.ts';
import { type FoundProject } from '../facts/manifests/find-projects.ts';
import { asWritten } from '../shell/render.ts';

const LINTERS_MAX = 8;
/** With these limits, the sentence fits into one notice. */
const NAMED_MAX = 7;
const NAME_CHARACTERS_MAX = 60;

export interface PlannedLinters {
  /** The projects, with the linters that can run after their own checks. */
  readonly projects: readonly FoundProject[];
  /** A line of Markdown about the other linters, if there are any. */
  readonly recognised: readonly string[];
  /** The commands that run in each folder that has them. */
  readonly covered: ReadonlySet<string>;
}

/** Each lint or type command of the repository becomes a check, or is reported as not run. */
export function planLinters(
  { checks: declared }: RulesFile,
  { linters: found, jobs }: Facts,
  projects: readonly FoundProject[],
): PlannedLinters {
  const running = jobs
    .flatMap(({ checks, setup }) => [...checks.map(({ line }) => line), ...setup])
    .map((line) => ({ folder: line.folder, forms: formsOf(line) }));
  const ofManifests = projects.flatMap(({ linters = [] }) => linters);
  const added = new Map<string, { readonly project: FoundProject; readonly check: ProjectCheck }>();
  const notRun = new Map<string, Linter>();
  const missing = new Set<string>();
  const linters = [...found, ...ofManifests];
  // The linters of nested projects must not use up the limit.
  const rank = ({ folder }: Linter) =>
    Number(projects.some((it) => it.isNested && it.folder.name === folder));
  for (const linter of linters.toSorted((a, b) => rank(a) - rank(b))) {
    const { command, folder, standsAlone } = linter;
    if (running.some((it) => it.folder === folder && it.forms.includes(plain(command)))) continue;
    const lines = projects
      .filter((project) => project.folder.name === folder && LINT_RULES.isPlain(command))
      .map((project) => ({ project, run: project.lintLine?.(command, project.isInstalled === true) }));
    const { project, run } = lines.find((it) => it.run !== undefined) ?? {};
    const key = `${folder}\n${run ?? command}`;
    const isListed = declared?.some((check) =>
      [command, run ?? command].some((it) => (typeof check === 'string' ? check : check.run).includes(it)),
    );
    if (notRun.has(key)) missing.add(command);
    if (run === null || isListed || added.has(key) || notRun.has(key)) continue;
    if (project && run !== undefined && standsAlone && !declared && added.size < LINTERS_MAX)
      added.set(key, { project, check: { name: command, run, isLinter: true, file: linter.file } });
    else {
      notRun.set(key, linter);
      missing.add(command);
    }
  }
  const addedTo = (project: FoundProject) =>
    [...added.values()].flatMap((it) => (it.project === project ? it.check : []));
  return {
    covered: new Set(linters.map(({ command }) => command)).difference(missing),
    projects: projects.map((it) => ({ ...it, checks: [...it.checks, ...addedTo(it)] })),
    recognised: notRun.size === 0 ? [] : [describe([...notRun.values()], declared !== undefined)],
  };
}

/** The commands that a line of a job runs, in each way to write them. */
function formsOf({ text, reached }: JobLine): string[] {
  const inner = reached.map(({ words }) => words.join(' '));
  return [text, asWritten(text), ...commandsOf(asWritten(text)), ...inner].map(plain);
}

function plain(command: string): string {
  return LINT_RULES.withoutLauncher(command).replaceAll(/ run(?= )|["']/g, '');
}

function describe(linters: readonly Linter[], hasOwnChecks: boolean): string {
  const code = (text: string): string => {
    const line = text
      .trim()
      .replaceAll(/\s+/g, ' ')
      .replaceAll(/[^ -~]|`/g, '?');
    return `\`${truncate(line, NAME_CHARACTERS_MAX)}\``;
  };
  const named = linters.slice(0, NAMED_MAX).map(({ command, file }) => `${code(command)} (${code(file)})`);
  const more = linters.length > NAMED_MAX ? ` and ${linters.length - NAMED_MAX} more` : '';
  // A check of the file can start them under another name.
  const unless = hasOwnChecks ? ', unless one of your `checks` starts them' : '';
  return `Not run by WHOOSH${unless}: ${named.join(', ')}${more}.`;
}
