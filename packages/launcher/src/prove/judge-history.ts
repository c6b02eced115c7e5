import { randomUUID } from 'node:crypto';
import { plainText } from '@whoosh/cli/plain-text';
import { type PrintLine } from '@whoosh/servers/messages';
import { type CheckoutOptions, type PastChange, verifyCheckout } from '@whoosh/verifier';
import { type UserCheckout } from '@whoosh/workspace';
import { messageOf } from '../run/print-error.ts';
import { changeLine, type JudgedChange } from './domain/history-report.ts';
import { overallResult } from './domain/report.ts';

/** Prints one line for each change. After the signal, it returns the changes that were finished by then. */
export async function judgeHistory(
  checkout: UserCheckout,
  changes: readonly PastChange[],
  options: Omit<CheckoutOptions, 'transcript' | 'onStart'>,
  print: PrintLine,
): Promise<JudgedChange[]> {
  const { signal, cache, log } = options;
  const judged: JudgedChange[] = [];
  for (const change of changes) {
    const found = await verifyCheckout(checkout, {
      ...options,
      ...change,
      keepsRepairs: true,
      onStart: () => undefined,
      transcript: {
        newId: randomUUID,
        add: ({ title }) => showStatus(`… ${judged.length + 1} of ${changes.length}: ${title}`),
      },
    }).catch(messageOf);
    showStatus('');
    if (signal.aborted) break;
    const result = typeof found === 'string' ? 'unknown' : overallResult(found, false);
    judged.push({ ...change, found, result });
    print(plainText(changeLine({ ...change, found, result })));
    await cache.trim(signal).catch((err: unknown) => {
      if (!signal.aborted) log.warn({ err }, 'cache not trimmed');
    });
  }
  return judged;
}

/** Replaces the last line of a terminal, so that only the results stay. */
function showStatus(text: string): void {
  const { stderr } = process;
  if (!stderr.isTTY) return;
  stderr.cursorTo(0);
  stderr.clearLine(0);
  stderr.write(
    plainText(text)
      .replaceAll(/\s/g, ' ')
      .slice(0, stderr.columns - 1),
  );
}
