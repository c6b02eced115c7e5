import { changesFiles, commandsOf, startsLinter, withoutLauncher } from '../lint-commands.ts';
import { keysAt, type Project, type ProjectCheck, textAt } from '../project.ts';
import { type PackageManager } from './node-package-managers.ts';

/** These scripts count also when no workflow starts them. */
const USUAL_SCRIPT =
  /^((test:)?lint|(test:|lint:)?type-?check|(check|test|lint)[-:]types|types:check|(format|fmt|prettier)[-:]check|check[-:](format|fmt))$/;
/** These count when they start only linters. */
const VAGUE_SCRIPT = /^(check|format|fmt|prettier|style|eslint|tsc|types|validate|verify)$/;
const SCRIPT_CALL =
  /^(?:npm|pnpm|yarn|bun)(?: -s| --silent)?(?: run(?:-script)?)?(?: -s| --silent| --if-present)? ([\w:.-]+)( .*)?$/;
const EXEC = { npm: 'npm exec --no --', pnpm: 'pnpm exec', yarn: 'yarn run' };
/** The packages whose names differ from those of their programs. */
const PACKAGES: ReadonlyMap<string, string> = new Map([
  ['tsc', 'typescript'],
  ['biome', '@biomejs/biome'],
  ['markdownlint', 'markdownlint-cli'],
]);

export function nodeLinters(
  manifest: unknown,
  { name: manager }: PackageManager,
  checks: readonly ProjectCheck[],
): Pick<Project, 'linters' | 'lintLine'> {
  const scripts = keysAt(manifest, 'scripts');
  const dependencies = ['dependencies', 'devDependencies'].flatMap((kind) => keysAt(manifest, kind));
  const scriptOf = (command: string) => scripts.find((name) => name === SCRIPT_CALL.exec(command)?.[1]);
  /** The command, and those of all scripts that it starts. A set also visits what is added during the loop. */
  const expand = (command: string): string[] => {
    const all = new Set([command]);
    for (const each of all) {
      const name = scriptOf(each);
      const texts =
        name === undefined ? [] : ['pre', '', 'post'].map((it) => textAt(manifest, 'scripts', it + name));
      for (const inner of commandsOf(texts.join('\n'))) all.add(inner);
    }
    return [...all];
  };
  const bare = (command: string) => withoutLauncher(command).replace(/^(pnpm|yarn) (run )?/, '');
  /** Equal for two ways to write a command. */
  const identity = (command: string) => scriptOf(command) ?? bare(command);
  const isDependency = (command: string): boolean => {
    const [program = ''] = bare(command).split(' ');
    return dependencies.includes(PACKAGES.get(program) ?? program);
  };
  const included = new Set(checks.flatMap(({ name }) => expand(name)).map(identity));
  const programsOf = (command: string) => expand(command).filter((it) => scriptOf(it) === undefined);
  const isUsual = (name: string): boolean => {
    if (USUAL_SCRIPT.test(name)) return true;
    const isVague = VAGUE_SCRIPT.test(name) || (/^lint:[\w-]+$/.test(name) && !scripts.includes('lint'));
    const programs = isVague ? programsOf(`${manager} run ${name}`) : [];
    return programs.length > 0 && programs.every((it) => startsLinter(bare(it)) && !changesFiles(it));
  };
  const usual = scripts.filter(isUsual).map((name) => `${manager} run ${name}`);
  const nested = new Set(usual.flatMap((command) => expand(command).slice(1)).map(identity));
  return {
    linters: usual.filter((command) => !nested.has(identity(command))),
    lintLine(command) {
      const programs = programsOf(command);
      if (programs.length > 0 && programs.every((it) => included.has(identity(it)))) return null;
      if (programs.some((it) => changesFiles(it) || (startsLinter(bare(it)) && !isDependency(it))))
        return undefined;
      const script = scriptOf(command);
      if (script === undefined)
        return isDependency(command) ? `${EXEC[manager]} ${bare(command)}` : undefined;
      const rest = (SCRIPT_CALL.exec(command)?.[2] ?? '').replace(/^ (--if-present|--silent|-s)$/, '');
      return `${manager} run ${script}${rest}`;
    },
  };
}
