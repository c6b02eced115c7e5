import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { once } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { constants } from 'node:os';
import { killProcessesWith, processesWith } from '@whoosh/lifecycle';
import { attempt } from '../isolation/attempt.ts';
import { type Isolation } from '../isolation/isolation.ts';
import { type StartedProcess } from '../isolation/sandbox.ts';
import { SandboxedProcess } from '../isolation/sandboxed-process.ts';
import { CommandOutput } from './command-output.ts';
import { type SecretMask } from './domain/secret-mask.ts';
import { type Variables } from './domain/variables.ts';
import { type CommandResult } from './types.ts';

export interface CommandContext {
  readonly folder: string;
  readonly isolation: Isolation;
  readonly environment: Variables;
  /** Marks all processes of one caller, which finds them by this value after a crash. */
  readonly run: string;
  readonly signal: AbortSignal;
  readonly mask?: SecretMask | undefined;
  readonly input?: string | undefined;
  /** A program that starts the shell, such as one that changes the user. */
  readonly launcher?: readonly string[];
}

const MARK = 'WHOOSH_COMMAND';
/** A process in the background can keep the output open, so its end might never come. */
const OUTPUT_END_TIMEOUT_MS = 300;
const STOP_TIMEOUT_MS = 3_000;
const STOP_POLL_MS = 25;
/** Shells report a signal as this number plus the number of the signal. */
const SIGNAL_EXIT_CODE = 128;

/** A shell line with all processes that it starts. Dispose kills them. */
export class Command implements AsyncDisposable {
  /** Undefined while the shell runs. */
  exitCode: number | undefined;
  readonly #exited: Promise<number>;
  readonly #id = randomUUID();
  readonly #child: StartedProcess;
  readonly #output: CommandOutput;
  readonly #closed: Promise<unknown>;
  readonly #signal: AbortSignal;
  /** Once a process group is empty, its id can go to another one. */
  #hasGroup = true;
  #watchdog: ChildProcess | undefined;

  constructor(line: string, context: CommandContext) {
    const { folder, isolation, environment, run, signal, mask, input, launcher = [] } = context;
    // One pipe for both outputs keeps their order.
    const [program, ...args] = [...launcher, '/bin/sh', '-c', 'exec /bin/sh -c "$0" sh 2>&1', line];
    const env = { CI: 'true', ...environment, WHOOSH_RUN: run, [MARK]: this.#id };
    const sandbox = isolation.sandboxOf(folder);
    sandbox.takeTurn();
    const launch = { program, args, cwd: folder, env, hasInput: input !== undefined };
    const child = sandbox.spawn(launch, { isLeader: true });
    this.#child = child;
    this.#signal = signal;
    this.#output = new CommandOutput(mask);
    child.stdin?.on('error', () => undefined).end(input);
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (chunk: string) => this.#output.add(chunk));
    }
    this.#closed = once(child, 'close').catch(() => undefined);
    this.#exited = new Promise<number>((resolve) => {
      child.on('error', (cause: Error) => {
        this.#output.add(`The command cannot be started in ${folder}: ${cause.message}`);
        resolve(127);
      });
      child.on('exit', (code: number | null, name: NodeJS.Signals | null) => {
        void this.#signalGroup(0);
        resolve(code ?? SIGNAL_EXIT_CODE + (name === null ? 0 : constants.signals[name]));
      });
    }).then((exitCode) => (this.exitCode = exitCode));
  }

  /** Waits for the shell. Null at the time limit. Rejects when the signal aborts. */
  async wait(timeoutMs: number): Promise<number | null> {
    const ended = new AbortController();
    const limit = wait(timeoutMs, null, { signal: AbortSignal.any([ended.signal, this.#signal]) });
    const exitCode = await Promise.race([this.#exited, limit.catch(() => null)]);
    ended.abort();
    this.#signal.throwIfAborted();
    return exitCode;
  }

  /** Kills its process group when this process is killed. Redis and nginx overwrite their environment, so nobody could find them afterwards. */
  endWithParent(): void {
    const script = 'read -r line; kill -s KILL -- "-$0"';
    const group = this.#child.pid;
    if (group === undefined) return;
    this.#watchdog = spawn('/bin/sh', ['-c', script, String(group)], {
      env: {},
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    this.#watchdog.on('error', () => undefined).unref();
  }

  async readOutput(): Promise<Omit<CommandResult, 'exitCode'>> {
    await Promise.race([this.#closed, wait(OUTPUT_END_TIMEOUT_MS, undefined, { ref: false })]);
    return this.#output.read();
  }

  async countProcesses(): Promise<number> {
    // Some servers overwrite their environment with a title. Then only their group shows them.
    const { length } = await processesWith(MARK, this.#id);
    return length || Number((await this.#signalGroup(0)) && !hasOnlyZombies(this.#child.pid));
  }

  /** Asks its processes to end, and kills those that do not. */
  async stop(): Promise<void> {
    await this.#signalGroup('SIGTERM');
    for (const pid of await processesWith(MARK, this.#id)) sendSignal(pid, 'SIGTERM');
    const endMs = performance.now() + STOP_TIMEOUT_MS;
    while (performance.now() < endMs && (await this.countProcesses()) > 0) await wait(STOP_POLL_MS);
    await this[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#signalGroup('SIGKILL');
    this.#hasGroup = false;
    this.#watchdog?.kill('SIGKILL');
    await killProcessesWith(MARK, this.#id);
  }

  async #signalGroup(signal: NodeJS.Signals | 0): Promise<boolean> {
    const child = this.#child;
    this.#hasGroup &&=
      child instanceof SandboxedProcess
        ? await child.signalGroup(signal)
        : child.pid !== undefined && sendSignal(-child.pid, signal);
    if (!this.#hasGroup) this.#watchdog?.kill('SIGKILL');
    return this.#hasGroup;
  }
}

/** Runs a shell line. Ends everything that it started, also servers in the background. */
export async function runCommand(
  line: string,
  context: CommandContext,
  timeoutMs: number,
): Promise<CommandResult> {
  await using command = new Command(line, context);
  const exitCode = await command.wait(timeoutMs);
  // The output ends only with the last process.
  await command[Symbol.asyncDispose]();
  return { exitCode, ...(await command.readOutput()) };
}

/** An orphan that has ended stays in its group until the first process reaps it. In some containers, this never happens. */
function hasOnlyZombies(group: number | undefined): boolean {
  if (group === undefined || process.platform !== 'linux') return false;
  const isLiveMember = (pid: string) => {
    const status = attempt(() => readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? '';
    const [state, , itsGroup] = status.slice(status.lastIndexOf(')') + 2).split(' ');
    return state !== 'Z' && Number(itsGroup) === group;
  };
  return !readdirSync('/proc').some((name) => /^\d+$/.test(name) && isLiveMember(name));
}

function sendSignal(pid: number, signal: NodeJS.Signals | 0): boolean {
  return attempt(() => process.kill(pid, signal)) ?? false;
}
