import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { crashPoints } from '@whoosh/testkit';
import { test } from 'vitest';
import { type AgentsUnderTest, testKills } from './crash.ts';
import { type OrchestratorProcess } from './orchestrator-process.ts';

/** Each seed kills at other points: `CRASH_SEEDS=14,15` runs others. */
const SEEDS = process.env['CRASH_SEEDS']?.split(',').map(Number) ?? crashPoints([11, 12, 13], 1);

test.each(SEEDS)(
  'killed at the points of seed %i: no orphan, no duplicate, none missing',
  { timeout: 420_000 },
  (seed) =>
    testKills({
      seed,
      killsStarting: 3,
      killsStopping: 1,
      convergedWithinMs: 90_000,
      open: () => Promise.resolve(processes),
    }),
);

const processes: AgentsUnderTest = {
  variables: {},
  running: async (orchestrator) => (await orchestrator.runningAgents()).map(({ ref }) => ref),
  countMade: async (orchestrator) => (await files(orchestrator, /\.log$/)).length,
  // Half-written files are deleted after a minute.
  leftovers: (orchestrator) => files(orchestrator, /\.(?:json|token|key)$/),
  [Symbol.asyncDispose]: () => Promise.resolve(),
};

async function files({ stateDirectory }: OrchestratorProcess, name: RegExp): Promise<string[]> {
  const names = await readdir(join(stateDirectory, 'agents')).catch(() => []);
  return names.filter((one) => name.test(one));
}
