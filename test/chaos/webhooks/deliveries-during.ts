import { until } from '@whoosh/testkit';
import { type Attempt } from './webhook-rules.ts';

const READ_EVERY_MS = 500;
const TIMEOUT_MS = 1_800_000;

interface Deliveries extends Readonly<Record<Attempt['outcome'] | 'queued', number>> {
  readonly recent: readonly Attempt[];
}

/**
 * The attempts of the fake Gitea server to send deliveries, until the work has ended and its queue is empty. The server only keeps the newest
 * attempts, so this function reads them all the time. It throws when it has missed one.
 */
export async function deliveriesDuring(gitea: string, work: Promise<unknown>): Promise<readonly Attempt[]> {
  const attempts: Attempt[] = [];
  let [isWorking, total, missed] = [true, 0, 0];
  const isComplete = async () => {
    const wasWorking = isWorking;
    const state = (await (await fetch(`${gitea}/__fake/state`)).json()) as { deliveries: Deliveries };
    const { delivered, failed, dropped, queued, recent } = state.deliveries;
    const added = delivered + failed + dropped - total;
    total += added;
    missed += Math.max(0, added - recent.length);
    attempts.push(...recent.slice(Math.max(0, recent.length - added)));
    return !wasWorking && queued === 0;
  };
  await Promise.all([
    work.finally(() => (isWorking = false)),
    until(isComplete, { timeoutMs: TIMEOUT_MS, everyMs: READ_EVERY_MS, describe: 'the deliveries of Gitea' }),
  ]);
  if (missed > 0) throw new Error(`Gitea has forgotten ${missed} deliveries before they were read.`);
  return attempts;
}
