import { anyPattern } from '../common/patterns.ts';
import { type Program } from '../common/tool-needs.ts';
import { type OnDemandTool, type PackageScripts } from '../ecosystem.ts';
import { collectFacts, ECOSYSTEMS } from '../list.ts';

export const PROGRAMS: readonly Program[] = collectFacts((it) => it.programs);
export const ON_DEMAND_TOOLS: readonly OnDemandTool[] = collectFacts((it) => it.onDemand);
export const PACKAGE_SCRIPTS: readonly PackageScripts[] = collectFacts((it) => it.packageScripts);

/** Common names of tools that conda-forge has under another name. */
export const CONDA_NAMES: ReadonlyMap<string, string> = new Map([
  ...PROGRAMS.flatMap(({ name, aliases = [] }) => aliases.map((alias) => [alias, name] as const)),
  ['postgres', 'postgresql'],
]);

/** Matches a program such as `python3`, which runs the code after `-c` or `-e`. */
export const INTERPRETER = new RegExp(
  `^${anyPattern(collectFacts((it) => it.commands?.interpreter)).source}$`,
);
const TEXT_OPTION = new RegExp(`^${anyPattern(collectFacts((it) => it.commands?.textOption)).source}$`);
const EMPTIES_SERVER = anyPattern(collectFacts((it) => it.commands?.emptiesServer));

/** Returns a command of a detected setup for servers whose data must stay. */
export function keepingData(command: string): string {
  return command.replace(EMPTIES_SERVER, '');
}

export function programNamed(name: string): Program | undefined {
  return PROGRAMS.find((it) => it.name === (CONDA_NAMES.get(name) ?? name));
}

/** Returns `python` for `python>=3.12`. */
export function packageName(spec: string): string {
  return spec.replace(/[ =<>!~].*/, '');
}

/** Whether the commands of a repository fetch their package manager themselves. */
export function fetchesTools(commands: string): boolean {
  return ECOSYSTEMS.some((it) => it.commands?.fetchesTools?.test(commands));
}

/** Whether the value of this option is no path, whatever it looks like. */
export function takesText(program: string, option: string): boolean {
  return TEXT_OPTION.test(`${program} ${option}`);
}
