import { AlreadyRunning } from '../processes/supervisor.ts';
import { type PrintLine } from '../progress.ts';
import { DevSettingsError } from './dev-settings.ts';

/** Prints the error and the folder of the log files. */
export function printError(cause: unknown, logDirectory: string, print: PrintLine): void {
  print(messageOf(cause));
  if (cause instanceof AlreadyRunning) print('`make status` shows it; Ctrl-C where it was started ends it.');
  else if (!(cause instanceof DevSettingsError)) print(`Logs: ${logDirectory}`);
}

/** Adds the message of the cause: "fetch failed" alone does not name the problem. */
export function messageOf(cause: unknown): string {
  if (!(cause instanceof Error)) return String(cause);
  return cause.cause === undefined ? cause.message : `${cause.message}: ${messageOf(cause.cause)}`;
}
