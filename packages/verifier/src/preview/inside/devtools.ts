/** A client of the Chrome DevTools Protocol. It uses a pipe, because the application could connect to a port. */
import { type ChildProcess, spawn } from 'node:child_process';
import { type Readable, type Writable } from 'node:stream';

export interface Message {
  readonly id?: number;
  readonly sessionId?: string;
  readonly method?: string;
  readonly params?: unknown;
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}

export class DevTools implements Disposable {
  /** Gets the events of all tabs. */
  onEvent: (message: Message) => void = () => undefined;
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (answer: Message) => void>();
  readonly #ended: Promise<Message>;
  #lastId = 0;

  constructor(program: string, args: readonly string[]) {
    const child = spawn(program, [...args, '--remote-debugging-pipe'], {
      stdio: ['ignore', 'inherit', 'inherit', 'pipe', 'pipe'],
    });
    this.#child = child;
    this.#ended = new Promise((resolve) => {
      child.on('error', (error) => resolve({ error }));
      child.on('exit', (code, signal) =>
        resolve({ error: { message: `Chromium has ended (${code ?? signal}).` } }),
      );
    });
    for (const pipe of child.stdio) pipe?.on('error', () => undefined);
    let rest = '';
    (child.stdio[4] as Readable).setEncoding('utf8').on('data', (chunk: string) => {
      const texts = (rest + chunk).split('\0');
      rest = texts.pop() ?? '';
      for (const message of texts.map((text) => JSON.parse(text) as Message))
        (this.#waiting.get(message.id ?? 0) ?? this.onEvent)(message);
    });
  }

  async send<Result>(method: string, params: object = {}, sessionId?: string): Promise<Result> {
    const id = (this.#lastId += 1);
    const answer = new Promise<Message>((resolve) => this.#waiting.set(id, resolve));
    (this.#child.stdio[3] as Writable).write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    const { result, error } = await Promise.race([answer, this.#ended]);
    this.#waiting.delete(id);
    if (error) throw new Error(error.message);
    return result as Result;
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL');
    for (const pipe of this.#child.stdio) pipe?.destroy();
  }
}
