import { randomUUID } from 'node:crypto';
import { type CheckoutOptions } from '@whoosh/verifier';
import { type PrintLine } from '../progress.ts';

const FIRST_LINE_AFTER_MS = 2_000;
const NEXT_LINE_EVERY_MS = 15_000;
/** Example: `install again with the change`. Which checkout needs the step says nothing to the user. */
const PREPARATION = /^(tools|install|setup|service \S+)(?: .*)?$/;
const ENDS = { done: 'ok', failed: 'fails' } as const;

/** Prints a line at the end of each command, and now and then while it runs. Commands can run side by side. */
export function showCommands(
  print: PrintLine,
  isolation: CheckoutOptions['isolation'],
): CheckoutOptions['transcript'] & Disposable {
  const refusals = new Set<string>();
  const running = new Map<string, { readonly startedMs: number; timer: NodeJS.Timeout }>();
  return {
    newId: randomUUID,
    add({ id, title, status }) {
      const command = running.getOrInsertComputed(id, () => ({
        startedMs: performance.now(),
        timer: setTimeout(remind, FIRST_LINE_AFTER_MS),
      }));
      function show(state: string): void {
        print(
          `  ${state.padEnd(6)}${title.replace(PREPARATION, '$1')} (${((performance.now() - command.startedMs) / 1_000).toFixed(1)} s)`,
        );
      }
      function remind(): void {
        show('…');
        // A package manager can try a refused host again for many minutes.
        for (const reason of new Set(isolation.refusalsSince(0)).difference(refusals)) {
          refusals.add(reason);
          print(`The sandbox has refused a connection: ${reason}`);
        }
        command.timer = setTimeout(remind, NEXT_LINE_EVERY_MS);
      }
      if (status === 'running') return;
      clearTimeout(command.timer);
      running.delete(id);
      // Each checkout repeats the steps of its preparation, which say something new only when they are slow or fail.
      const isRoutine =
        status === 'done' &&
        PREPARATION.test(title) &&
        performance.now() - command.startedMs < FIRST_LINE_AFTER_MS;
      if (status !== undefined && !isRoutine) show(ENDS[status]);
    },
    [Symbol.dispose]: () => running.forEach(({ timer }) => clearTimeout(timer)),
  };
}
