import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, copyFileSync, openSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { type RunRequest } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';

export const NONCE = 'WHOOSH_AGENT_NONCE';
const NONCE_BYTES = 16;
const READ_LATER = /^(?:(?:WHOOSH|CHORUS|BACKBEAT|NATS)_|TRACEPARENT$)/;

export type Variables = Readonly<Record<string, string>>;

/** A host mostly waits for other programs. V8's top compiler and its helper threads for garbage collection would cost more than they save. */
const NODE_ARGS = ['--no-turbofan', '--single-threaded-gc'];

export interface HostOptions {
  readonly program: string;
  /** Holds the log of a host while it waits. */
  readonly directory: string;
  readonly workDirectory: string;
  /** Variables of all agents. */
  readonly environment: Variables;
  readonly log: Log;
}

type Released = 'waiting' | 'ended' | 'late';

export function newNonce(): string {
  return randomBytes(NONCE_BYTES).toString('hex');
}

/** Node and the system read all other variables only at the start of a process. */
export function isReadLater(name: string): boolean {
  return READ_LATER.test(name);
}

/**
 * An agent host that gets the variables of its agents over an IPC channel. When the channel closes, the host ends as soon as it has no
 * agent. It has its nonce from the start, so a later orchestrator finds it as any other agent.
 */
export class HostProcess {
  readonly nonce = newNonce();
  readonly child: ChildProcess;
  /** The output of the process. This file has the name of an agent's log while the process is that agent, so it also gets a crash. */
  readonly ownLog: string;
  #hasEnded = false;
  #onReleased: ((state: Released) => void) | undefined;

  constructor(options: HostOptions, onEnd: (cause: unknown) => void) {
    const { program, directory, workDirectory, environment } = options;
    this.ownLog = join(directory, `${this.nonce}.log`);
    const output = openSync(this.ownLog, 'a', 0o600);
    using _output = { [Symbol.dispose]: () => closeSync(output) };
    const early = Object.entries(environment).filter(([name]) => !isReadLater(name));
    this.child = spawn(process.execPath, [...NODE_ARGS, program], {
      cwd: workDirectory,
      detached: true,
      env: { ...Object.fromEntries(early), [NONCE]: this.nonce },
      stdio: ['ignore', output, output, 'ipc'],
    });
    const end = (cause: unknown): void => {
      if (this.#hasEnded) return;
      this.#hasEnded = true;
      this.#onReleased?.('ended');
      onEnd(cause);
    };
    this.child.on('error', end).on('exit', (code, signal) => end(signal ?? code));
    this.child.on('message', () => this.#onReleased?.('waiting'));
    this.child.unref();
    this.child.channel?.unref();
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Turns the process into this agent. Returns undefined when it cannot become one any more. */
  assign(variables: Variables, logPath: string): ChildProcess | undefined {
    if (!this.#useLog(() => renameSync(this.ownLog, logPath))) return undefined;
    this.#send({ type: 'run', variables });
    return this.child;
  }

  /** Stops its agent. The host decides whether it then waits for another one. */
  async release(withinMs: number): Promise<Released> {
    if (this.#hasEnded) return 'ended';
    const { promise, resolve } = Promise.withResolvers<Released>();
    this.#onReleased = resolve;
    using _limit = setTimeout(resolve, withinMs, 'late' as const);
    this.#send({ type: 'release' });
    return await promise;
  }

  /** Leaves a copy as the log of the released agent, and empties the output. Returns whether the host can become another agent. */
  leaveLog(logPath: string): boolean {
    return this.#useLog(() => {
      renameSync(logPath, this.ownLog);
      copyFileSync(this.ownLog, logPath);
      truncateSync(this.ownLog);
    });
  }

  /** Ends the process as soon as it is no agent. */
  dismiss(): void {
    if (this.child.connected) this.child.disconnect();
    rmSync(this.ownLog, { force: true });
  }

  /** Another orchestrator with the same folder can have deleted the file. A host without its log is dismissed. */
  #useLog(change: () => void): boolean {
    try {
      if (this.child.connected && !this.#hasEnded) {
        change();
        return true;
      }
    } catch {
      this.dismiss();
    }
    return false;
  }

  /** A message is lost only when the process has ended, which Node reports too. */
  #send(request: RunRequest): void {
    this.child.send(request, () => undefined);
  }
}
