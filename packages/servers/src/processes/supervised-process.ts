/** Runs one program and restarts it when it ends, until `stop` is called. */
import { setTimeout as delay } from 'node:timers/promises';
import { OwnedProcess } from './owned-process.ts';
import { type ProcessIdentity } from '../system/process-identity.ts';
import { withProgress, type PrintLine } from '../messages/progress.ts';
import { type BoundedLog } from './bounded-log.ts';
import { nextRestart, restartPolicy, type RestartPolicy } from './restart-policy.ts';
import { STEP_MS_MAX } from '../limits.ts';

const readyPollMs = 100;
const logLinesShown = 12;

export interface ProcessSpec {
  readonly name: string;
  /** The services in this process, when it has several. Each writes a log of its own. */
  readonly services?: readonly string[];
  /** Node runs a TypeScript or JavaScript file. Other files are started directly. */
  readonly file: string;
  readonly args?: readonly string[];
  /** Options for Node. In `NODE_OPTIONS`, the programs that it starts would get them too. */
  readonly nodeArgs?: readonly string[];
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** The program reads this text from its standard input, at each start. */
  readonly input?: string;
  readonly cwd?: string;
  readonly uid?: number;
  readonly gid?: number;
  readonly stopSignal?: NodeJS.Signals;
  /** The time for an orderly stop, in place of the supervisor's default. */
  readonly graceMs?: number;
  /** Returns true when the process is ready, otherwise the reason. Called again until it returns true. */
  readonly ready?: (pid: number) => Promise<true | string>;
  /** Set for the orchestrator: its agents survive it, so they are stopped after it. */
  readonly startsAgents?: boolean;
}

export type ProcessState = 'starting' | 'running' | 'waiting' | 'failed' | 'stopped';

export class SupervisedProcess {
  readonly spec: ProcessSpec;
  readonly log: BoundedLog;
  restarts = 0;
  state: ProcessState = 'starting';
  /** Since its last start. */
  hasSeenFullDisk = false;
  readonly #print: PrintLine;
  readonly #policy: RestartPolicy;
  readonly #changed: () => Promise<void>;
  readonly #recovered: () => void;
  readonly #stopping = new AbortController();
  #process: OwnedProcess | undefined;
  #kept: Promise<void> | undefined;
  #wasReady = false;
  #missing = 'not started';

  constructor(
    spec: ProcessSpec,
    log: BoundedLog,
    options: {
      print: PrintLine;
      changed: () => Promise<void>;
      recovered: () => void;
      policy?: RestartPolicy;
    },
  ) {
    this.spec = spec;
    this.log = log;
    this.#print = options.print;
    this.#changed = options.changed;
    this.#recovered = options.recovered;
    this.#policy = options.policy ?? restartPolicy;
  }

  get identity(): (ProcessIdentity & { readonly signal: NodeJS.Signals }) | undefined {
    const running = this.#process;
    if (running === undefined || running.isOver) return undefined;
    return { ...running.identity, signal: this.spec.stopSignal ?? 'SIGTERM' };
  }

  /** Resolves when the process is ready. Rejects with its last output when it does not become ready. */
  async start(): Promise<void> {
    const { name } = this.spec;
    this.#process = await this.#spawn();
    this.#kept = this.#keep(this.#process).catch((cause: unknown) => {
      this.state = 'failed';
      this.#print(
        `  ! ${name} cannot be started again: ${cause instanceof Error ? cause.message : String(cause)}`,
      );
    });
    const deadlineMs = performance.now() + STEP_MS_MAX;
    await withProgress(`waiting for ${name}`, () => this.#untilReady(deadlineMs), {
      print: this.#print,
      detail: () => this.#missing,
    });
  }

  async stop(graceMs: number): Promise<void> {
    this.#stopping.abort();
    const polite = (await this.#process?.stop({ graceMs })) ?? true;
    await this.#kept;
    this.state = 'stopped';
    this.log.close();
    if (!polite) this.#print(`  ! ${this.spec.name} did not end within ${graceMs / 1_000} s and was killed`);
  }

  /** Ends it in order, so that it is started again. */
  restart(): void {
    void this.#process?.stop();
  }

  /** The process is not started again. */
  kill(): void {
    this.#stopping.abort();
    this.#process?.signal('SIGKILL');
  }

  async #spawn(): Promise<OwnedProcess> {
    const { file, args = [], nodeArgs = [], env, input, cwd, uid, gid, stopSignal } = this.spec;
    const script = /\.[mc]?[jt]s$/.test(file);
    this.hasSeenFullDisk = false;
    const started = await OwnedProcess.start({
      file: script ? process.execPath : file,
      args: script ? [...nodeArgs, file, ...args] : args,
      onOutput: (chunk) => {
        this.hasSeenFullDisk ||= chunk.includes('no space left on device');
        this.log.write(chunk);
      },
      ...(env === undefined ? {} : { env }),
      ...(input === undefined ? {} : { input }),
      ...(cwd === undefined ? {} : { cwd }),
      ...(uid === undefined || gid === undefined ? {} : { uid, gid }),
      ...(stopSignal === undefined ? {} : { stopSignal }),
    });
    this.state = 'starting';
    this.#process = started;
    // On a full disk, a process must run although the state file lacks it.
    await (this.#wasReady ? this.#changed().catch(() => {}) : this.#changed());
    return started;
  }

  async #keep(first: OwnedProcess): Promise<void> {
    const { name } = this.spec;
    let [current, attempt, startedMs] = [first, 0, performance.now()];
    for (;;) {
      const { code, signal } = await current.exited;
      if (this.#stopping.signal.aborted) return;
      const how = `${name} ended by itself (${signal ?? `code ${code}`})`;
      const ranMs = performance.now() - startedMs;
      const restart = nextRestart(this.#policy, { attempt, ranMs, wasReady: this.#wasReady });
      if (!restart.again) {
        this.state = 'failed';
        this.#print(
          `  ! ${how}, ${attempt + 1} times in a row. It is not started again. Its last output:\n${this.log.tail(logLinesShown)}`,
        );
        return;
      }
      attempt = restart.attempt;
      this.restarts += 1;
      this.state = 'waiting';
      const last = this.log.tail(restart.attempt === 1 ? logLinesShown : 1);
      this.#print(`  ! ${how}; starting it again in ${restart.delayMs} ms (${this.log.path})\n${last}`);
      await delay(restart.delayMs, undefined, { signal: this.#stopping.signal }).catch(() => {});
      if (this.#stopping.signal.aborted) return;
      current = await this.#spawn();
      // `stop` was called during the start and does not know this process yet.
      if (this.#stopping.signal.aborted) await current.stop();
      startedMs = performance.now();
      void this.#untilReady(startedMs + STEP_MS_MAX).then(this.#recovered, () => {});
    }
  }

  async #untilReady(deadlineMs: number): Promise<void> {
    const { name, ready } = this.spec;
    for (;;) {
      if (this.#stopping.signal.aborted) throw new Error(`${name} was stopped before it was ready`);
      if (this.state === 'failed') {
        throw new Error(`${name} does not stay up:\n${this.log.tail(logLinesShown)}`);
      }
      const answer = this.identity === undefined ? 'not running' : await this.#ask(ready);
      if (answer === true) {
        this.state = 'running';
        this.#wasReady = true;
        return;
      }
      this.#missing = answer;
      if (performance.now() > deadlineMs) {
        throw new Error(
          `${name} did not become ready (${answer}). Its last output:\n${this.log.tail(logLinesShown)}`,
        );
      }
      await delay(readyPollMs);
    }
  }

  async #ask(ready: ProcessSpec['ready']): Promise<true | string> {
    const pid = this.identity?.pid;
    if (pid === undefined) return 'not running';
    if (ready === undefined) return true;
    return await ready(pid).catch((cause: unknown) =>
      cause instanceof Error ? cause.message : String(cause),
    );
  }
}
