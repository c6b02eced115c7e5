import { trimValue } from '@whoosh/stdx/decode-file';
import { CliError, EXIT } from '../cli-error.ts';
import { type Terminal } from '../terminal.ts';

/** Reads a token from standard input, because other users see the arguments of a process. */
export async function readToken(terminal: Terminal, adviceWhenMissing: string): Promise<string> {
  if (terminal.isInputTerminal) terminal.writeError('Paste the token, then press Enter and Ctrl-D:');
  const token = trimValue(await terminal.readInput());
  if (token === '') throw new CliError(EXIT.usage, adviceWhenMissing);
  return token;
}
