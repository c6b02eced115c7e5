/**
 * Each Node process of a check loads one file first, which is made of the source text of `runHooks` and of the runners' hooks. So these
 * functions use nothing from outside but their parameters. They run in the repository's Node, which can be too old for `?.` and `??`.
 */

export const PRELOAD_FILE = 'runners.cjs';

interface NodeModules {
  readonly process: NodeJS.Process & { readonly moduleLoadList: readonly string[] };
  readonly fs: {
    existsSync(path: string): boolean;
    realpathSync(path: string): string;
    readFileSync(path: string, encoding: 'utf8'): string;
    writeFileSync(path: string, text: string): void;
    writeSync(descriptor: number, text: string): number;
  };
  readonly EventEmitter: { readonly prototype: { emit: (this: object, ...args: unknown[]) => boolean } };
}

export interface Chosen {
  /** The titles of the chosen tests. An empty list means all. */
  readonly titles: readonly string[];
  /** The titles, and those of their suites. */
  readonly parts: readonly string[];
}

export interface PreloadContext extends NodeModules, Chosen {
  /** The real path of the script that this process runs. */
  readonly script: string;
  /** The package whose command this process runs, such as `jest`. */
  readonly program: string | undefined;
  /** The path for a report in the JSON format of Jest. */
  readonly report: string;
  /** The names of the files with the chosen tests, up to their last dot. Empty when they are unknown, or the command chooses files itself. */
  readonly fileNames: readonly string[];
  readonly hasOption: (pattern: RegExp) => boolean;
  readonly addOptions: (...words: string[]) => void;
  /** Returns the source of a pattern that finds any of these texts. */
  readonly anyOf: (texts: readonly string[]) => string;
  /** Switches the hooks off for child processes, because a test can start a runner itself. */
  readonly skipChildren: () => void;
}

/** A hook is a function declaration. It is called in every Node process of a check. */
export type PreloadHook = (context: PreloadContext) => void;

export function preloadSource(hooks: readonly PreloadHook[]): string {
  const modules = `{ process, fs: require('fs'), EventEmitter: require('events') }`;
  return `(${String(runHooks)})(${modules}, __dirname, [\n${hooks.map(String).join(',\n')}\n]);\n`;
}

function runHooks(modules: NodeModules, folder: string, hooks: readonly PreloadHook[]): void {
  // Deno follows NODE_OPTIONS too, and fails a test file that reads a variable without the permission.
  if (typeof globalThis === 'object' && 'Deno' in globalThis) return;
  const { argv, env, pid } = modules.process;
  // For the proxy of the sandbox, each Node 22 prints a warning that CI lacks. It would fail the tests that read the stderr of a child.
  if (env['NODE_USE_ENV_PROXY'] && modules.process.version.startsWith('v22.'))
    Object.defineProperty(modules.process, 'emit', {
      configurable: true,
      writable: true,
      value(this: object, ...args: [string, { code?: string } | undefined]) {
        const isOwn = args[0] === 'warning' && args[1] && args[1].code === 'UNDICI-EHPA';
        return !isOwn && modules.EventEmitter.prototype.emit.apply(this, args);
      },
    });
  if (!env['WHOOSH_RUNNER']) return;
  const script = argv[1] && modules.fs.existsSync(argv[1]) ? modules.fs.realpathSync(argv[1]) : '';
  // Examples: `jest/bin/jest.js`, `vitest/vitest.mjs` and `ava/entrypoints/cli.mjs`.
  const entry =
    /\/node_modules\/([\w-]+)\/(?:bin\/\w+|\1|(?:entrypoints\/|lib\/cli\/)?cli)(?:\.[cm]?js)?$/.exec(script);
  // A word after an option without `=` can be its value.
  const hasFilter = argv
    .slice(2)
    .some(
      (word, index) => word !== 'run' && !word.startsWith('-') && !/^-[^=]*$/.test(argv[index + 1] || ''),
    );
  const files = hasFilter ? '' : env['WHOOSH_RUNNER_FILES'];
  const context: PreloadContext = Object.assign(JSON.parse(env['WHOOSH_RUNNER']) as Chosen, modules, {
    script,
    program: entry ? entry[1] : undefined,
    report: `${folder}/${pid}.json`,
    fileNames: files ? files.split('/') : [],
    hasOption: (pattern: RegExp) => argv.slice(2).some((word) => pattern.test(word)),
    addOptions: (...words: string[]) => argv.splice(2, 0, ...words),
    anyOf: (texts: readonly string[]) =>
      texts.map((text) => text.replace(/[$()*+./?[\\\]^{|}]/g, '\\$&')).join('|'),
    skipChildren: () => delete env['WHOOSH_RUNNER'],
  });
  for (const hook of hooks) hook(context);
}
