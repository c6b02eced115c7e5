import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, mkdirSync, openSync, renameSync, rmSync } from 'node:fs';
import { type Socket } from 'node:net';
import { join } from 'node:path';
import { type Log } from '@whoosh/lifecycle/telemetry';

export const NONCE = 'WHOOSH_AGENT_NONCE';
const NONCE_BYTES = 16;
/** The next spare must not take the processor from the agents that are starting. */
const REPLACE_AFTER_MS = 3_000;
/** Node and the system read other variables only at the start of a process. */
const READ_LATER = /^(?:(?:WHOOSH|CHORUS|BACKBEAT|NATS)_|TRACEPARENT$)/;

type Variables = Readonly<Record<string, string>>;

export interface SpareOptions {
  readonly program: string;
  /** Holds the log of a spare until it is taken. */
  readonly directory: string;
  readonly workDirectory: string;
  /** Variables of all agents. */
  readonly environment: Variables;
  readonly log: Log;
}

export interface Spare {
  readonly nonce: string;
  /** Turns the process into this agent. Returns undefined when it cannot become one any more. */
  assign(variables: Variables, logPath: string): ChildProcess | undefined;
  /** Ends the process, unless it is an agent already. */
  dismiss(): void;
}

export function newNonce(): string {
  return randomBytes(NONCE_BYTES).toString('hex');
}

/**
 * Keeps one agent host that has loaded its code. It has no lease, no token and no task until it is taken, and it ends when the pipe from
 * this process closes. It has its nonce from the start, so a later orchestrator finds it as any other agent.
 */
export class SpareHost {
  readonly #options: SpareOptions;
  #waiting: Spare | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: SpareOptions) {
    this.#options = options;
  }

  /** Starts the first spare. Later ones follow the start of an agent, so a spare that always fails is not repeated without end. */
  begin(): void {
    if (this.#timer !== undefined) return;
    this.#timer = setTimeout(() => this.#start()).unref();
  }

  /** Call it for each agent host that starts. Returns the spare, if one waits and can get these variables. */
  take(variables: Variables): Spare | undefined {
    if (!Object.keys(variables).every((name) => READ_LATER.test(name))) return undefined;
    const spare = this.#waiting;
    this.#waiting = undefined;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#start(), REPLACE_AFTER_MS).unref();
    return spare;
  }

  #start(): void {
    try {
      this.#waiting = this.#spawn();
    } catch (cause) {
      this.#options.log.warn({ err: cause }, 'spare agent host not started');
    }
  }

  #spawn(): Spare {
    const { program, directory, workDirectory, environment, log } = this.#options;
    const nonce = newNonce();
    const ownLog = join(directory, `${nonce}.log`);
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { mode: 0o700 });
    const output = openSync(ownLog, 'a', 0o600);
    using _output = { [Symbol.dispose]: () => closeSync(output) };
    const early = Object.entries(environment).filter(([name]) => !READ_LATER.test(name));
    const child = spawn(process.execPath, [program], {
      cwd: workDirectory,
      detached: true,
      env: { ...Object.fromEntries(early), [NONCE]: nonce },
      stdio: ['pipe', output, output],
    });
    let hasEnded = false;
    const onEnd = (cause: unknown) => {
      hasEnded = true;
      if (this.#waiting?.nonce === nonce) log.warn({ cause, log: ownLog }, 'spare agent host has ended');
    };
    child.on('error', onEnd).on('exit', (code, signal) => onEnd(signal ?? code));
    child.unref();
    const input = (child.stdin as Socket).on('error', () => undefined).unref();
    const assign: Spare['assign'] = (variables, logPath) => {
      if (hasEnded || !move(ownLog, logPath)) return void input.end();
      input.end(`${JSON.stringify(variables)}\n`);
      return child;
    };
    return { nonce, assign, dismiss: () => void input.end() };
  }
}

/** Another orchestrator with the same folder can have deleted the file. */
function move(from: string, to: string): boolean {
  try {
    renameSync(from, to);
    return true;
  } catch {
    return false;
  }
}
