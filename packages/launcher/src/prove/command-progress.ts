import { randomUUID } from 'node:crypto';
import { type PrintLine } from '@whoosh/servers/messages';
import { maskSecrets } from '@whoosh/stdx';
import { type CheckoutOptions } from '@whoosh/verifier';

const FIRST_LINE_AFTER_MS = 2_000;
const NEXT_LINE_EVERY_MS = 15_000;
const FAILURE_LINES_MAX = 25;
/** Example: `install again with the change`. Which checkout needs the step says nothing to the user. */
const PREPARATION = /^(tools|install|setup|service \S+)(?: .*)?$/;
const ENDS = { done: 'ok', failed: 'fails' } as const;

/** Prints a line at the end of each command, and now and then while it runs. Commands can run side by side. */
export function showCommands(
  print: PrintLine,
  isolation: CheckoutOptions['isolation'],
): CheckoutOptions['transcript'] & Disposable {
  const refusals = new Set<string>();
  const explained = new Set<string>();
  const running = new Map<string, { readonly startedMs: number; timer: NodeJS.Timeout }>();
  return {
    newId: randomUUID,
    add({ id, title, status, text }) {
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
      // After a guessed step has failed, the checks still run, so the report can be many minutes away.
      const step = PREPARATION.exec(title)?.[1];
      if (status !== 'failed' || step === undefined || explained.has(step)) return;
      explained.add(step);
      for (const line of maskSecrets(text).trimEnd().split('\n').slice(-FAILURE_LINES_MAX))
        print(`        ${line}`);
    },
    [Symbol.dispose]: () => running.forEach(({ timer }) => clearTimeout(timer)),
  };
}
