/** Prints what a long operation waits for, so that the user does not take it for a hang. */

const firstLineAfterMs = 1_000;
const nextLineEveryMs = 5_000;

export type PrintLine = (line: string) => void;

export const printOnStdout: PrintLine = (line) => void process.stdout.write(`${line}\n`);

/** Writes to standard error, so that the last line of standard output can be read by scripts. */
export const printOnStderr: PrintLine = (line) => void process.stderr.write(`${line}\n`);

/**
 * Runs `work`. Prints `what` after one second, and then every five seconds with the elapsed time. `detail` adds the
 * current state.
 */
export async function withProgress<T>(
  what: string,
  work: () => Promise<T>,
  { print = printOnStderr, detail }: { print?: PrintLine; detail?: () => string } = {},
): Promise<T> {
  const startedMs = performance.now();
  const line = (): void => {
    const seconds = Math.round((performance.now() - startedMs) / 1_000);
    const more = detail?.() ?? '';
    print(`  … ${what} (${seconds} s)${more === '' ? '' : `: ${more}`}`);
  };
  let repeat: NodeJS.Timeout | undefined;
  const first = setTimeout(() => {
    line();
    repeat = setInterval(line, nextLineEveryMs);
  }, firstLineAfterMs);
  try {
    return await work();
  } finally {
    clearTimeout(first);
    clearInterval(repeat);
  }
}
