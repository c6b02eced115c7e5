/** The first start of a stack must log no error. Like a failed test file, a start with errors is repeated once, and then counts as flaky. */
import { type StepResult } from '@whoosh/devkit/run-tests';
import { beginningOf } from '@whoosh/stdx';

const NAME = 'first start';
const QUOTE_CHARACTERS_MAX = 600;

/**
 * @param start deploys the stack, and returns its errors
 * @param remove deletes the stack with its data. Without it, the start is not repeated
 */
export async function judgeFirstStart(
  start: () => Promise<readonly string[]>,
  remove: (() => Promise<void>) | undefined,
): Promise<StepResult> {
  const startedMs = performance.now();
  const first = await start();
  let last = first;
  if (first.length > 0 && remove !== undefined) {
    console.log(`The first start has logged errors, and runs once more:\n${first.join('\n')}`);
    await remove();
    last = await start();
  }
  const result = { name: NAME, passed: last.length === 0, seconds: (performance.now() - startedMs) / 1_000 };
  // The end of a CI log has only the summary, so that must quote the error.
  const quote = (errors: readonly string[]) => beginningOf(errors.join(' '), QUOTE_CHARACTERS_MAX);
  if (result.passed)
    return { ...result, note: '1 passed', flaky: first.length > 0 ? [`the ${NAME} (${quote(first)})`] : [] };
  console.log(last.map((error) => `Error: ${error}`).join('\n'));
  return { ...result, note: `1 failed: ${quote(last)}` };
}
