/**
 * The verifier writes one request per line to the first process of a sandbox, which writes one reply per line. Streams are connections to a
 * Unix socket of the verifier, which is its argument. Each begins with a key that the verifier has named in a request.
 */
import { type FileOperations } from './file-operations.ts';

/** A UUID. */
export const KEY_BYTES = 36;

export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface Launch {
  readonly program: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

export interface Operations extends FileOperations {
  /** Starts the leader of a new process group, and returns its id in the sandbox. Without a key for its input, it has none. */
  start(
    launch: Launch,
    keys: readonly [input: string | null, output: string, errors: string],
  ): Promise<number>;
  wait(pid: number): Promise<Exit>;
  /** As `kill` does. Returns whether the process or the group exists. */
  signal(pid: number, signal: NodeJS.Signals | 0): Promise<boolean>;
  /** Passes the connections to this port of the sandbox to the verifier. */
  listen(port: number, key: string): Promise<void>;
  accepts(port: number): Promise<boolean>;
}

export interface Request {
  readonly id: number;
  readonly name: keyof Operations;
  readonly args: readonly unknown[];
}

export interface Reply {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: string;
}

export function encode(message: Request | Reply): string {
  const wrap = (value: unknown) =>
    value instanceof Uint8Array
      ? { base64: Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64') }
      : value;
  // An array has no undefined value in JSON, and only the last arguments are optional.
  const wrapped =
    'args' in message
      ? { ...message, args: message.args.filter((each) => each !== undefined).map(wrap) }
      : { ...message, value: wrap(message.value) };
  return `${JSON.stringify(wrapped)}\n`;
}

export function unwrap(value: unknown): unknown {
  const base64 = (value as { base64?: unknown } | null | undefined)?.base64;
  return typeof base64 === 'string' ? Buffer.from(base64, 'base64') : value;
}
