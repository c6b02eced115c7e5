/** Runs the client programs of PostgreSQL: `psql`, `pg_dump` and `pg_restore`. They come with PostgreSQL, or as a package of their own. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type Readable, type Writable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';

export type PostgresProgram = 'psql' | 'pg_dump' | 'pg_restore';

/** How to start a client program: on this machine, or in a container. */
export interface PostgresCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

export interface Streams {
  /** Its content is the standard input of the program. */
  readonly input?: Readable;
  /** Gets the standard output. Default: {@link PostgresClient.run} returns it. */
  readonly output?: Writable;
  /** Ends the program. */
  readonly signal?: AbortSignal | undefined;
}

const ERROR_CHARACTERS_MAX = 2_000;
const REPLY_BYTES_MAX = 1024 * 1024;

export class PostgresClient {
  readonly #command: (program: PostgresProgram) => PostgresCommand;

  constructor(command: (program: PostgresProgram) => PostgresCommand) {
    this.#command = command;
  }

  /** Runs SQL in one transaction. Returns the columns of the last statement that returns rows, divided by `|`, one row per line. */
  async query(sql: string): Promise<string> {
    const options = ['--no-psqlrc', '--quiet', '--tuples-only', '--no-align', '--single-transaction'];
    return (await this.run('psql', [...options, '--set=ON_ERROR_STOP=1', '--command', sql])).trim();
  }

  /** Rejects with the message of the program when it fails, or with the error of a stream. */
  async run(
    program: PostgresProgram,
    args: readonly string[],
    { input, output, signal: stopping }: Streams = {},
  ): Promise<string> {
    const { file, args: before, env } = this.#command(program);
    const child = spawn(file, [...before, ...args], {
      env,
      stdio: ['pipe', 'pipe', 'pipe'],
      signal: stopping,
    });
    let [reply, errors] = ['', ''];
    child.stderr.on('data', (chunk) => (errors = (errors + String(chunk)).slice(-ERROR_CHARACTERS_MAX)));
    const ended = once(child, 'close') as Promise<[number | null, NodeJS.Signals | null]>;
    const read = async () => {
      if (output !== undefined) return await pipeline(child.stdout, output);
      child.stdout.on('data', (chunk) => (reply = (reply + String(chunk)).slice(-REPLY_BYTES_MAX)));
      return await finished(child.stdout, { writable: false });
    };
    const write = async () => {
      if (input === undefined) return void child.stdin.end();
      // A program that fails closes its input early. Its own message is the reason.
      await pipeline(input, child.stdin).catch((cause: unknown) => {
        if ((cause as NodeJS.ErrnoException).code !== 'EPIPE') throw cause;
      });
    };
    try {
      await Promise.all([read(), write(), ended]);
    } catch (cause) {
      child.kill();
      throw cause;
    }
    const [code, signal] = await ended;
    if (code !== 0) throw new Error(`${program} failed: ${errors.trim() || (signal ?? `code ${code}`)}`);
    return reply;
  }
}
