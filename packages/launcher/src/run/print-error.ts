import { type PrintLine, printOnStdout } from '@whoosh/servers/messages';

/** Prints the error and the folder of the log files. */
export function printError(cause: unknown, logDirectory: string, print: PrintLine): void {
  print(`${messageOf(cause)}\nLogs: ${logDirectory}`);
}

/** Adds the message of the cause: "fetch failed" alone does not name the problem. */
export function messageOf(cause: unknown): string {
  if (!(cause instanceof Error)) return String(cause);
  return cause.cause === undefined ? cause.message : `${cause.message}: ${messageOf(cause.cause)}`;
}

/** Ends `make run-dev` or `make status`. Scripts read the reason on standard output, as in released versions. */
export function failOnStdout(cause: unknown): never {
  printOnStdout(messageOf(cause));
  process.exit(1);
}
