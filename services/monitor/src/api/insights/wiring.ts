import { setTimeout as sleep } from 'node:timers/promises';
import { insights } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { type Registry } from '@whoosh/lifecycle/telemetry';
import { type Service } from '../../base/service.ts';
import { type ChangeListener } from '../../repositories/change-listener.ts';
import { copyCosts } from './copy-costs.ts';
import { registerInsightMetrics } from './metrics.ts';
import { markEarlierPulls } from './outcome-store.ts';
import { choosePeriod, DAY_MS } from './period.ts';
import { readInsights, type StoredInsights } from './read-sums.ts';
import { recordOutcomes, recordResults } from './record-outcomes.ts';

/** A reader waits this long for the newest merges and costs, and then gets what is stored. */
const UPDATE_WAIT_MS = 1_500;
/** Prometheus gives a scrape 10 s. */
const SCRAPE_WAIT_MS = 5_000;

export interface InsightsSubject extends ChangeListener {
  readonly pullRequestEnded: () => void;
}

/** Nothing polls: the facts are updated when a pull request ends, when somebody reads them, and once a day, before model calls expire. */
export function wireInsights(service: Service, forge: Forge, registry: Registry): InsightsSubject {
  const { bus, db, clock, log, stopping, every, onStop } = service;
  const updater = (what: string, update: () => Promise<number>) => {
    const run = oneAtATime(async () => {
      try {
        stopping.throwIfAborted();
        if ((await update()) > 0) clearCache();
        return true;
      } catch (error) {
        // At each start, the orchestrator is not there yet. A stack trace would look like a defect.
        const reason = error instanceof Error ? error.message : String(error);
        if (!stopping.aborted) log.info({ reason }, `${what} of the insights not updated`);
        return false;
      }
    });
    onStop(async () => void (await run()));
    return run;
  };
  const updateOutcomes = updater('pull requests', () => recordOutcomes({ db, forge, clock, log }));
  const updateCosts = updater('costs', () => copyCosts(service));
  const update = async () => (await Promise.all([updateOutcomes(), updateCosts()])).every(Boolean);
  const updateResults = updater('projects', () => recordResults({ db, forge, clock, log }));
  // Nothing about a result expires, so only readers need it.
  const updateAll = async () => [await update(), await updateResults()].every(Boolean);
  const updateBriefly = () => Promise.race([updateAll(), sleep(UPDATE_WAIT_MS, false, { ref: false })]);

  bus.serve(insights.getInsights, async (request) => {
    const period = choosePeriod(request, clock.now());
    const isCurrent = await updateBriefly();
    return { ...(await readInsights(db, period, request)), is_current: isCurrent };
  });
  const clearCache = registerInsightMetrics(registry, clock, async (periods) => {
    const found = new Map<number, StoredInsights>();
    const read = async (): Promise<void> => {
      await updateBriefly();
      for (const days of periods)
        found.set(days, await readInsights(db, choosePeriod({ days }, clock.now()), {}));
    };
    const reading = read().catch((error: unknown) =>
      log.warn({ err: error }, 'insights not read for the metrics'),
    );
    await Promise.race([reading, sleep(SCRAPE_WAIT_MS, undefined, { ref: false })]);
    return found;
  });
  every('insights', DAY_MS, update);
  return {
    pullRequestEnded: () => void update(),
    async changed(repositoryId, numbers) {
      if (await markEarlierPulls(db, repositoryId, numbers)) void updateOutcomes();
    },
    scanned: () => Promise.resolve(),
  };
}

/** All calls during a run share the next one, so each result is newer than its call. `run` must not reject. */
function oneAtATime<T>(run: () => Promise<T>): () => Promise<T> {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | undefined;
  return () =>
    (next ??= running.then(() => {
      next = undefined;
      const started = run();
      running = started;
      return started;
    }));
}
