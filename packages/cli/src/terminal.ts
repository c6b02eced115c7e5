import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { decodeFile } from '@whoosh/stdx/decode-file';
import { CliError, EXIT } from './cli-error.ts';

/** What the command knows about its surroundings. Tests give it other ones. */
export interface Terminal {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly directory: string;
  /** Columns. Undefined when the output is no terminal. */
  readonly width: number | undefined;
  readonly isInputTerminal: boolean;
  write(line: string): void;
  writeError(line: string): void;
  readInput(): Promise<string>;
  /** Only for an input that is a terminal. The answer ends with Enter. */
  readonly ask: (question: string, options?: { readonly isHidden?: boolean }) => Promise<string>;
}

/** The lines of a pasted text arrive within this time. Without the wait, all but the first one would reach the shell. */
const PASTE_MS = 150;

export function processTerminal(): Terminal {
  return {
    env: process.env,
    directory: process.cwd(),
    width: process.stdout.isTTY ? process.stdout.columns : undefined,
    isInputTerminal: process.stdin.isTTY,
    write: (line) => void process.stdout.write(`${line}\n`),
    writeError: (line) => void process.stderr.write(`${line}\n`),
    readInput: async () => decodeFile(await buffer(process.stdin)),
    ask,
  };
}

async function ask(question: string, { isHidden = false } = {}): Promise<string> {
  const output = isHidden ? new Writable({ write: (_chunk, _encoding, done) => done() }) : process.stderr;
  const reader = createInterface({ input: process.stdin, output, terminal: true, prompt: question });
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  let text = '';
  let timer: NodeJS.Timeout | undefined;
  reader.on('line', (line) => {
    text += `${line}\n`;
    clearTimeout(timer);
    timer = setTimeout(() => resolve(text + reader.line), PASTE_MS);
  });
  reader.on('close', () => resolve(text));
  reader.on('SIGINT', () => reject(new CliError(EXIT.failed, 'Cancelled.')));
  if (isHidden) process.stderr.write(question);
  else reader.prompt();
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    reader.close();
    if (isHidden) process.stderr.write('\n');
  }
}
