/**
 * Each Node process and worker of a check loads the source text of these functions, under the rules of `runners/preload.ts`. They record
 * V8's counters with the text that V8 has run, so the source map of any compiler or runner is in there.
 */
import { shellWord } from '@whoosh/stdx';
import { prefixAssignments } from '../shell.ts';

interface Settings {
  readonly checkout: string;
  readonly folder: string;
  /** The names of the measured files, without their folders. */
  readonly names: readonly string[];
  /** The option that loads the hook. */
  readonly option: string;
  /** Whether Vitest runs all code of the repository through `vm`, so that its own start needs no counters. */
  readonly mayWait: boolean;
}

interface Script {
  readonly scriptId: string;
  readonly url: string;
  readonly functions: readonly {
    isBlockCoverage: boolean;
    ranges: Record<'startOffset' | 'endOffset' | 'count', number>[];
  }[];
}

interface Context extends Settings {
  readonly process: NodeJS.Process;
  readonly load: NodeJS.Process['getBuiltinModule'];
  readonly record: (kind: string, fields?: object) => void;
  /** Runs an action whose failure must not reach the tests. */
  readonly attempt: (action: () => void) => void;
  /** The listener can change the arguments. */
  readonly runBefore: (owner: object, method: string, listener: (args: unknown[]) => void) => void;
}

interface VitestWorker {
  readonly evaluatedModules?: { getModuleById(id: string): { meta?: { sourceMap?: string } } | undefined };
}

type Ask = (method: string, parameters?: object) => { result: Script[]; scriptSource: string };

const PARTS = { followChildren, openRecorder, openCounters, prefixAssignments, shellWord };

export function hookSource(settings: Settings): string {
  const parts = Object.entries(PARTS).map(([name, part]) => `${name}: ${String(part)}`);
  return `if (typeof Deno + typeof Bun === 'undefinedundefined')
(${String(start)})(process, require, ${JSON.stringify(settings)}, {\n${parts.join(',\n')}\n});\n`;
}

function start(own: NodeJS.Process, load: Context['load'], settings: Settings, parts: typeof PARTS): void {
  // Tests can replace the functions of a module with fakes.
  const { openSync, writeSync, closeSync, existsSync, realpathSync } = load('fs');
  const { isMainThread, threadId, parentPort, MessagePort } = load('worker_threads');
  const record: Context['record'] = (kind, fields) => {
    try {
      const file = openSync(`${settings.folder}/data/${own.pid}-${threadId}.log`, 'a');
      writeSync(file, `${JSON.stringify(Object.assign({ kind }, fields))}\n`);
      closeSync(file);
    } catch {
      // A process without the right to write is not measured.
    }
  };
  const attempt: Context['attempt'] = (action) => {
    try {
      action();
    } catch {
      record('blind');
    }
  };
  const runBefore: Context['runBefore'] = (owner, method, listener) => {
    const original = Reflect.get(owner, method) as (...args: unknown[]) => unknown;
    Reflect.set(owner, method, function (this: unknown, ...args: unknown[]) {
      attempt(() => listener(args));
      return original.apply(this, args);
    });
  };
  attempt(() => {
    const context = Object.assign({ process: own, load, record, attempt, runBefore }, settings);
    parts.followChildren(context, parts);
    const script = own.argv[1] && existsSync(own.argv[1]) ? realpathSync(own.argv[1]) : '';
    const tools =
      /\/(?:node_modules\/(?:npm|pnpm|yarn|corepack|typescript|eslint|prettier|xo|standard|turbo|c8|nyc|tsx|cross-env)\/(?!.*node_modules)|(?:np[mx]-cli|pnpm|yarn[\d.-]*)\.[cm]?js$)/;
    const startsTests = own.execArgv.includes('--test') && !/isolation[=,]none/.test(own.execArgv.join());
    // A thread without a port runs the hooks of a module loader.
    if (isMainThread ? tools.test(script) || startsTests : !parentPort) return;
    const save = parts.openCounters(
      context,
      parts,
      settings.mayWait && /\/node_modules\/(?:tinypool|vitest)\//.test(script),
    );
    // A pool also ends workers that have had no work. A thread gets the name of its script only after this hook.
    const isOfPackage = () => String(own.argv[1]).includes('/node_modules/');
    if (!isMainThread)
      own.nextTick(() => String(own.argv[1]).startsWith('/') && !isOfPackage() && record('open'));
    else if (!/\/node_modules\/(?:tinypool|vitest|jest-worker)\//.test(script)) record('open');
    const end = () => attempt(() => [save(), record('closed')]);
    // The last listener also sees what the others run.
    runBefore(own, 'emit', ([event]) => event === 'exit' && own.once('exit', end));
    runBefore(own, 'reallyExit', end);
    runBefore(own, 'kill', ([pid, signal]) => pid === own.pid && signal !== 0 && end());
    // Runners kill a worker after its result. The patterns are those of Jest, AVA, and three generations of Vitest.
    const onMessage = ([message]: unknown[]) => {
      const {
        type,
        ava,
        taskId,
        0: code,
      } = Object(message) as Record<string, { type?: unknown } | string | number | undefined>;
      const isResult = Array.isArray(message)
        ? String(own.argv[1]).includes('jest-worker') && code !== 3
        : (typeof ava === 'object' && ava.type === 'worker-finished') ||
          taskId !== undefined ||
          type === 'testfileFinished' ||
          (load('buffer').Buffer.isBuffer(message) && message.includes('testfileFinished'));
      if (isResult && isOfPackage()) end();
    };
    if (!isMainThread) runBefore(MessagePort.prototype, 'postMessage', onMessage);
    else if (own.send) runBefore(own, 'send', onMessage);
  });
}

/** Keeps the hook in children that get variables of their own, and notices those that it cannot enter. */
function followChildren({ load, option, record, runBefore }: Context, parts: typeof PARTS): void {
  const children = load('child_process');
  const follow = (words: string[], present = ''): string | undefined => {
    if (
      /(?:^|\/| -c )(?:bun|deno|workerd|electron|chrom(?:e|ium)[\w-]*|headless_shell|firefox)(?: |$)/.test(
        words.slice(0, 3).join(' '),
      )
    )
      record('blind');
    if (words[1] === '-c' && words[2] && String(words[0]).endsWith('sh'))
      words[2] = parts.prefixAssignments(words[2], 'NODE_OPTIONS', parts.shellWord(`${option} `));
    const isNode = present || /\b(?:node|tsx|np[mx])\b|\.[cm]?js\b/.test(words.slice(0, 3).join(' '));
    return isNode && !present.includes(option) ? `${present} ${option}` : undefined;
  };
  runBefore(children.ChildProcess.prototype, 'spawn', ([options]) => {
    const { args = [], envPairs = [] } = options as Partial<Record<'args' | 'envPairs', string[]>>;
    const index = envPairs.findIndex((pair) => pair.startsWith('NODE_OPTIONS='));
    const value = follow(args, (envPairs[index] || '').slice('NODE_OPTIONS='.length));
    if (value) envPairs[index < 0 ? envPairs.length : index] = `NODE_OPTIONS=${value}`;
  });
  for (const method of ['spawnSync', 'execFileSync', 'execSync'])
    runBefore(children, method, (args) => {
      const options = Object(args[args.length - 1]) as { env?: Record<string, string> };
      const value = follow([String(args[0])], options.env ? options.env['NODE_OPTIONS'] : option);
      if (value) args[args.length - 1] = { ...options, env: { ...options.env, NODE_OPTIONS: value } };
    });
}

/** Returns a function that saves the counters. Reading resets them, so where the repository has its own collector, the hook only listens. */
function openCounters(context: Context, parts: typeof PARTS, waits: boolean): () => void {
  const { process: own, load, attempt, runBefore } = context;
  const { readdirSync, readFileSync } = load('fs');
  const { Session } = load('inspector');
  const session = new Session();
  session.connect();
  const post = session.post.bind(session);
  const ask: Ask = (method, parameters) => {
    let answer: unknown;
    post(method, parameters, (error, result) => (answer = error ? undefined : result));
    if (!answer) throw new Error(method);
    return answer as ReturnType<Ask>;
  };
  const keep = parts.openRecorder(context, ask);
  const shared = own.env['NODE_V8_COVERAGE'];
  let [isOwn, hasStarted] = [false, Boolean(shared)];
  const begin = () => {
    if (hasStarted) return;
    isOwn = hasStarted = true;
    ask('Profiler.enable');
    ask('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  };
  const save = () => {
    if (isOwn) keep(ask('Profiler.takePreciseCoverage').result);
  };
  runBefore(Session.prototype, 'post', (args) => {
    if (args[0] === 'Profiler.startPreciseCoverage') {
      save();
      if (isOwn) ask('Profiler.stopPreciseCoverage');
      [isOwn, hasStarted] = [false, true];
    }
    const callback = args[args.length - 1];
    if (args[0] === 'Profiler.takePreciseCoverage' && typeof callback === 'function')
      args[args.length - 1] = (error: unknown, answer: ReturnType<Ask>) => {
        attempt(() => keep(answer.result));
        Reflect.apply(callback, undefined, [error, answer]);
      };
  });
  if (waits)
    for (const method of ['runInThisContext', 'runInContext'])
      runBefore(load('vm'), method, (args) => {
        const { filename } = Object(args[args.length - 1]) as { filename?: string };
        if (filename && !filename.includes('/node_modules/')) begin();
      });
  else begin();
  if (!shared) return save;
  const folder = load('path').resolve(shared);
  const ownFile = new RegExp(`^coverage-${own.pid}-\\d+-${load('worker_threads').threadId}\\.json$`);
  const known = new Set<string>();
  return () => {
    load('v8').takeCoverage();
    for (const name of readdirSync(folder).filter((each) => ownFile.test(each) && !known.has(each))) {
      known.add(name);
      keep((JSON.parse(readFileSync(`${folder}/${name}`, 'utf8')) as ReturnType<Ask>).result);
    }
    // Node names these files by the millisecond, so the next one could replace this one.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
  };
}

/** Returns a function that records the scripts that can come from a measured file. Each text is stored once for all processes. */
function openRecorder(
  { load, checkout, folder, names, record, runBefore }: Context,
  ask: Ask,
): (scripts: readonly Script[]) => void {
  const { existsSync, readFileSync, writeFileSync } = load('fs');
  const { basename, dirname, resolve } = load('path');
  const findMap = (path: string, text: string): { map: string; base: string } | undefined => {
    const url =
      (/^# sourceMappingURL=(\S+)/.exec(text.slice(text.lastIndexOf('# sourceMappingURL='))) || [])[1] || '';
    if (url.startsWith('data:'))
      return {
        map: load('buffer')
          .Buffer.from(url.slice(url.indexOf(',') + 1), 'base64')
          .toString(),
        base: dirname(path),
      };
    const file = url ? resolve(dirname(path), load('querystring').unescape(url)) : `${path}.map`;
    return existsSync(file) ? { map: readFileSync(file, 'utf8'), base: dirname(file) } : undefined;
  };
  // Vitest 5.1.2 keeps the source map in the state of its worker, and no longer in the text that it runs.
  const mapsOfVitest = new Map<string, string | undefined>();
  runBefore(load('vm'), 'runInThisContext', ([, options]) => {
    const { filename = '' } = Object(options) as { filename?: string };
    const { evaluatedModules: modules } = Object(
      Reflect.get(globalThis, '__vitest_worker__'),
    ) as VitestWorker;
    const module = modules && modules.getModuleById(filename);
    if (module && module.meta) mapsOfVitest.set(filename, module.meta.sourceMap);
  });
  const wanted = new Map<string, boolean>();
  const isWanted = (path: string): boolean => {
    const isNamed = names.includes(basename(path));
    if (path.includes('/node_modules/')) return false;
    const found = existsSync(path) ? findMap(path, readFileSync(path, 'utf8')) : null;
    if (found !== null && path.startsWith(`${checkout}/`))
      record(found ? 'mapped' : 'plain', { path: path.slice(checkout.length + 1) });
    return isNamed || (!!found && names.some((name) => found.map.includes(`${name}"`)));
  };
  return (scripts) => {
    let isDebugging = false;
    try {
      for (const { scriptId, url, functions } of scripts) {
        const isUrl = url.startsWith('file:///');
        const id = isUrl ? load('querystring').unescape(url.slice('file://'.length)) : url;
        const path = isUrl ? id.replace(/\?.*/, '') : id;
        if (!wanted.has(path)) wanted.set(path, path.startsWith('/') && isWanted(path));
        if (!wanted.get(path)) continue;
        if (!isDebugging) ask('Debugger.enable');
        isDebugging = true;
        const text = ask('Debugger.getScriptSource', { scriptId }).scriptSource;
        const content = JSON.stringify({
          path,
          text: text.replace(/# sourceMappingURL=data:\S+\s*$/, ''),
          ...(findMap(path, text) || { map: mapsOfVitest.get(id), base: dirname(path) }),
        });
        const script = load('crypto').createHash('sha256').update(content).digest('hex');
        if (!existsSync(`${folder}/data/${script}`)) writeFileSync(`${folder}/data/${script}`, content);
        const ranges = functions.flatMap((each) =>
          each.ranges.map(({ startOffset, endOffset, count }) => [
            startOffset,
            endOffset,
            count && (each.isBlockCoverage ? 2 : 1),
          ]),
        );
        record('counts', { script, ranges });
      }
    } finally {
      if (isDebugging) ask('Debugger.disable');
    }
  };
}
