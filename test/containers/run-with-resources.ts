import { NoEngine } from './engine.ts';

const INTERRUPTED = 130;
/** Tells a script that nothing was tested. */
export const NO_ENGINE = 69;

/** Runs `main`, which returns an exit code. Removes its resources at the end, and after Ctrl-C. Then ends this process. */
export async function runWithResources(
  main: (resources: AsyncDisposableStack) => Promise<number>,
): Promise<never> {
  const resources = new AsyncDisposableStack();
  // A second disposal would not wait for the first.
  let removing: Promise<void> | undefined;
  const remove = async () => await (removing ??= resources.disposeAsync());
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      console.log(`${signal}: removing everything`);
      void remove().finally(() => process.exit(INTERRUPTED));
    });
  }
  const code = await main(resources).catch(reportError);
  const removed = await remove().then(() => 0, reportError);
  process.exit(Math.max(code, removed));
}

/** Prints the error, and returns its exit code. */
export function reportError(cause: unknown): number {
  // When removing fails after another error, this one has both.
  if (cause instanceof SuppressedError) reportError(cause.suppressed);
  console.error(cause instanceof SuppressedError ? cause.error : cause);
  return cause instanceof NoEngine ? NO_ENGINE : 1;
}
