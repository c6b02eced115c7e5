/** The one loop over stored work that is due, and the one rule for its failures. */
import { classifyFailure, isDependencyUnavailable } from '@whoosh/contracts/failures';
import { type AdvisoryLock } from '@whoosh/db';
import { FORGE, type Forge, isUnavailableAfter } from '@whoosh/forge';
import { type WakeSignal } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Clock, type Instant } from '@whoosh/stdx';
import { retryTime } from './domain/planned-time.ts';

export interface RunDueDeps {
  /** Left out for work that claims each row. */
  readonly lock?: AdvisoryLock;
  /** The signal of the job. Without it, the rows run one after another. */
  readonly wake?: WakeSignal;
  readonly forge: Forge;
  readonly clock: Clock;
  readonly log: Log;
}

export interface DueWork<Due> {
  /** For the log, such as "comment not posted". */
  readonly failure: string;
  readonly concurrentMax?: number;
  /** Rows with the same key never run at once, and wait for the next round when one of them fails. */
  keyOf(due: Due): string;
  /** Without a lock, it claims one row and plans its retry. */
  due(now: Instant, limit: number): Promise<readonly Due[]>;
  run(due: Due): Promise<void>;
  /** @param retryAt when to try again, by the number of earlier failures in a row */
  failed?(due: Due, error: unknown, retryAt: (failures: number) => Instant): Promise<void>;
  /** Gitea is unavailable. That counts as no failure, and ends the round. */
  delayed?(due: Due, error: unknown): Promise<void>;
}

const ROWS_PER_ROUND = 50;
/** How soon a round notices a row that became due without a wake-up, while a slow one is under way. */
const REFILL_INTERVAL_MS = 500;
/** Without them, nothing works. */
const OWN_DEPENDENCIES = new Set([undefined, 'database', 'nats']);

/** One round. A slow request, such as a merge, does not keep other rows waiting for the next round. */
export async function runDue<Due>(deps: RunDueDeps, work: DueWork<Due>): Promise<void> {
  const { lock, wake, clock } = deps;
  const { concurrentMax = 1 } = work;
  const isLeader = async () => (await lock?.tryAcquire()) ?? true;
  if (!(await isLeader())) return;
  let waiting: Due[] = [];
  const running = new Map<string, Promise<void>>();
  let rowsLeft = ROWS_PER_ROUND;
  const start = async (due: Due, key: string): Promise<void> => {
    const outcome = await runOne(deps, work, due).finally(() => running.delete(key));
    if (outcome === 'failed') waiting = waiting.filter((other) => work.keyOf(other) !== key);
    if (outcome === 'delayed') [rowsLeft, waiting, goesOn] = [0, [], false];
  };
  const startWaiting = (): void => {
    for (const due of waiting.splice(0)) {
      const key = work.keyOf(due);
      if (running.size < concurrentMax && !running.has(key)) running.set(key, start(due, key));
      else waiting.push(due);
    }
  };
  const refill = async (): Promise<void> => {
    // This comes before the query, which can return the former state of a row that ends meanwhile.
    const busy = new Set([...running.keys(), ...waiting.map((due) => work.keyOf(due))]);
    const rows = await work.due(clock.now(), ROWS_PER_ROUND);
    const added = rows.filter((due) => !busy.has(work.keyOf(due))).slice(0, rowsLeft);
    waiting.push(...added);
    rowsLeft -= added.length;
  };
  await refill();
  // A full round can have left rows behind.
  let goesOn = rowsLeft === 0;
  try {
    while (waiting.length > 0 || running.size > 0) {
      startWaiting();
      const hasRoom = running.size < concurrentMax && rowsLeft > 0;
      const rest = new AbortController();
      const resting = hasRoom && wake ? [wake.sleep(REFILL_INTERVAL_MS, rest.signal)] : [];
      await Promise.race([...running.values(), ...resting]).finally(() => rest.abort());
      // The wake-up can be for a row that is under way.
      if (await resting[0]) goesOn = true;
      if (lock === undefined ? rowsLeft > 0 : hasRoom && running.size > 0) await refill();
      if (waiting.length > 0 && !(await isLeader())) rowsLeft = waiting.length = 0;
    }
  } finally {
    // After a failure, the next round would start these rows again. Gitea can open two pull requests when both requests arrive at once.
    await Promise.allSettled(running.values());
  }
  if (goesOn) wake?.wake();
}

async function runOne<Due>(
  { forge, clock, log }: RunDueDeps,
  work: DueWork<Due>,
  due: Due,
): Promise<'done' | 'failed' | 'delayed'> {
  try {
    await work.run(due);
    return 'done';
  } catch (error) {
    const { dependency } = classifyFailure(error);
    if (isDependencyUnavailable(error) && OWN_DEPENDENCIES.has(dependency)) throw error;
    if (dependency === FORGE && (await isUnavailableAfter(forge, error))) {
      await work.delayed?.(due, error);
      log.warn({ err: error }, `${work.failure}, all wait for gitea`);
      return 'delayed';
    }
    log.warn({ err: error, key: work.keyOf(due) }, `${work.failure}, trying again later`);
    await work.failed?.(due, error, (failures) => retryTime(clock.now(), failures));
    return 'failed';
  }
}
