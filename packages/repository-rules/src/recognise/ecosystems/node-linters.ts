import { changesFiles, commandsOf, isPlain, startsLinter, withoutLauncher } from '../lint-commands.ts';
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

const bare = (command: string): string => withoutLauncher(command).replace(/^(pnpm|yarn) (run )?/, '');

function isDependency(manifest: unknown, command: string): boolean {
  const [program = ''] = bare(command).split(' ');
  return ['dependencies', 'devDependencies'].some((kind) =>
    keysAt(manifest, kind).includes(PACKAGES.get(program) ?? program),
  );
}

/**
 * In a script such as `xo && ava`, a linter that already fails on the base would keep the tests from running. So its commands become checks of
 * their own. Undefined when no linter comes before the tests, or when a command may need npm's hooks or shell.
 */
export function splitTestScript(
  manifest: unknown,
  { name: manager }: PackageManager,
  name: string,
): ProjectCheck[] | undefined {
  const scripts = keysAt(manifest, 'scripts');
  const checks: ProjectCheck[] = [];
  for (const command of commandsOf(textAt(manifest, 'scripts', name) ?? '')) {
    const script = scripts.find((it) => it === SCRIPT_CALL.exec(command)?.[1]);
    const isDirect = script !== undefined || command.startsWith('node ');
    if (!isPlain(command) || changesFiles(command) || !(isDirect || isDependency(manifest, command)))
      return undefined;
    // Without `--noEmit`, tsc builds what the tests run.
    const isLinter =
      script === undefined
        ? startsLinter(bare(command)) && !/^tsc\b(?!.*--noEmit)/.test(bare(command))
        : USUAL_SCRIPT.test(script);
    checks.push({ name: command, run: isDirect ? command : `${EXEC[manager]} ${bare(command)}`, isLinter });
  }
  const hasHooks = scripts.includes(`pre${name}`) || scripts.includes(`post${name}`);
  const hidesTests = checks.some(({ isLinter }, at) => isLinter && checks[at + 1]?.isLinter === false);
  return hidesTests && !hasHooks ? checks : undefined;
}

export function nodeLinters(
  manifest: unknown,
  { name: manager }: PackageManager,
  checks: readonly ProjectCheck[],
): Pick<Project, 'linters' | 'lintLine'> {
  const scripts = keysAt(manifest, 'scripts');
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
  /** Equal for two ways to write a command. */
  const identity = (command: string) => scriptOf(command) ?? bare(command);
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
      if (programs.some((it) => changesFiles(it) || (startsLinter(bare(it)) && !isDependency(manifest, it))))
        return undefined;
      const script = scriptOf(command);
      if (script === undefined)
        return isDependency(manifest, command) ? `${EXEC[manager]} ${bare(command)}` : undefined;
      const rest = (SCRIPT_CALL.exec(command)?.[2] ?? '').replace(/^ (--if-present|--silent|-s)$/, '');
      return `${manager} run ${script}${rest}`;
    },
  };
}
