import { crashPoints } from '@whoosh/testkit';
import { test } from 'vitest';
import { openAgentsInSwarm } from './agents-in-swarm.ts';
import { testKills } from './crash.ts';

/** Each point is a seed: the orchestrator is killed once while a council starts, and once while it ends. */
const POINTS = Array.from({ length: Number(process.env['POINTS'] ?? '5') }, (_, at) => at + 1);

test.each(process.env['TEST_SUITE'] === 'quick' ? crashPoints(POINTS, 1) : POINTS)(
  'killed at point %i: no container is orphaned, duplicated or missing',
  { timeout: 420_000 },
  (seed) =>
    testKills({
      seed,
      killsStarting: 1,
      killsStopping: 1,
      convergedWithinMs: 60_000,
      open: openAgentsInSwarm,
    }),
);
