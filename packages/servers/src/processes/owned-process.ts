/** A program in its own process group. It is stopped when this process ends, even after SIGKILL. */
import { spawn, type ChildProcess } from 'node:child_process';
import { type ProcessIdentity } from '../system/process-identity.ts';
import { stopWhenOrphaned } from './stop-when-orphaned.ts';
import { signalGroup } from './stop-process-group.ts';

const killAfterMs = 10_000;

export interface OwnedProcessOptions {
  readonly file: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  readonly uid?: number;
  readonly gid?: number;
  /** The signal that stops the program. */
  readonly stopSignal?: NodeJS.Signals;
  /** The program reads this text from its standard input. */
  readonly input?: string;
  /** Receives the program's output. */
  readonly onOutput?: (chunk: Buffer) => void;
}

export class OwnedProcess {
  readonly identity: ProcessIdentity;
  /** Resolves when the process has ended and its output is complete. Never rejects. */
  readonly exited: Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>;
  readonly #child: ChildProcess;
  readonly #stopSignal: NodeJS.Signals;

  private constructor(
    child: ChildProcess,
    identity: ProcessIdentity,
    exited: OwnedProcess['exited'],
    stop: NodeJS.Signals,
  ) {
    this.#child = child;
    this.identity = identity;
    this.exited = exited;
    this.#stopSignal = stop;
  }

  static async start(options: OwnedProcessOptions): Promise<OwnedProcess> {
    const { file, args, env = process.env, cwd, uid, gid, stopSignal = 'SIGTERM', input, onOutput } = options;
    const child = spawn(file, args, {
      env,
      detached: true,
      stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
      ...(cwd === undefined ? {} : { cwd }),
      ...(uid === undefined ? {} : { uid }),
      ...(gid === undefined ? {} : { gid }),
    });
    const read = onOutput ?? ((): void => {});
    child.stdout?.on('data', read);
    child.stderr?.on('data', read);
    // A program that ends without reading is reported by its exit.
    child.stdin?.on('error', () => {}).end(input);
    // Stop the processes that the program started in its group: nobody else stops them.
    child.once('exit', () => signalGroup(child.pid, 'SIGKILL'));
    const exited: OwnedProcess['exited'] = new Promise((done) => {
      child.once('close', (code, signal) => done({ code, signal }));
    });
    await new Promise<void>((done, failed) => {
      child.once('spawn', done);
      child.once('error', failed);
    });
    const identity = await stopWhenOrphaned(child, stopSignal);
    return new OwnedProcess(child, identity, exited, stopSignal);
  }

  get pid(): number {
    return this.identity.pid;
  }

  get isOver(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Signals the whole group. Does nothing when it has ended. */
  signal(signal: NodeJS.Signals): void {
    if (!this.isOver) signalGroup(this.pid, signal);
  }

  /** Sends the stop signal and, after the grace period, SIGKILL. Returns true when SIGKILL was not needed. */
  async stop({ graceMs = killAfterMs }: { graceMs?: number } = {}): Promise<boolean> {
    let polite = true;
    const kill = setTimeout(() => {
      polite = false;
      this.signal('SIGKILL');
    }, graceMs);
    this.signal(this.#stopSignal);
    // A suspended process handles no signal until it continues.
    this.signal('SIGCONT');
    await this.exited;
    clearTimeout(kill);
    return polite;
  }
}
