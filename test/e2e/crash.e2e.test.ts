/**
 * Kills each working service with SIGKILL at a seeded point, and suspends nats-server for a while. The main workflow must
 * complete exactly once and leave the same result as an undisturbed run.
 */
import { beforeAll, describe, expect, test } from 'vitest';
import { QUIET, runBothJobs } from '../main-workflow/brief-and-task.ts';
import { BROKER_AWAY_MS, freezeBroker } from '../chaos/freeze-broker.ts';
import { killAt, VICTIMS } from '../chaos/kill-at.ts';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { snapshot, type Snapshot } from '../main-workflow/snapshot.ts';

const SEED = Number(process.env['SEED'] ?? 1);

let undisturbed: Snapshot;
beforeAll(async () => {
  await using whoosh = await startWhoosh({ env: QUIET, hasGiteaProxy: true });
  await runBothJobs(whoosh);
  undisturbed = await snapshot(whoosh);
}, 400_000);

describe('killed at one seeded point each', () => {
  test(`${VICTIMS.join(', ')} (SEED=${SEED})`, async () => {
    await using whoosh = await startWhoosh({ env: QUIET, hasGiteaProxy: true });
    const kills = VICTIMS.map((victim, index) => killAt(whoosh, victim, SEED + index));
    await runBothJobs(whoosh, () => kills.forEach((kill) => kill.arm()));
    expect(kills.map((kill) => kill.done())).toEqual(VICTIMS.map(() => true));
    expect(await snapshot(whoosh)).toEqual(undisturbed);
  }, 400_000);
});

test(`the broker stands still for ${BROKER_AWAY_MS / 1_000} s in the middle: said, then completed, nothing doubled`, async () => {
  await using whoosh = await startWhoosh({ env: QUIET, hasGiteaProxy: true });
  let frozen: ReturnType<typeof freezeBroker> | undefined;
  await runBothJobs(whoosh, () => {
    frozen = freezeBroker(whoosh);
  });
  expect(await frozen).toEqual({ statusWhileAway: 503 });
  expect(await snapshot(whoosh)).toEqual(undisturbed);
}, 400_000);
