/**
 * `make chaos PART=main-workflow SEED=n`: ten runs of a brief and a task. In each, monitor, council, composer and
 * orchestrator are killed at points that depend on the seed. In one more run nats-server is suspended for 20 s. Each run
 * must leave the same result as an undisturbed one. Where the sandbox works, agent hosts serve one round after another.
 */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { findTestBubblewrap, until } from '@whoosh/testkit';
import { endedAgents } from '../main-workflow/agent-hosts.ts';
import { QUIET, runBothJobs } from '../main-workflow/brief-and-task.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { snapshot, type Snapshot } from '../main-workflow/snapshot.ts';
import { BROKER_AWAY_MS, freezeBroker } from './freeze-broker.ts';
import { killAt, VICTIMS } from './kill-at.ts';

const SEED = Number(process.env['SEED'] ?? Date.now() % 1_000_000);
const KILLS_EACH = Number(process.env['KILLS'] ?? 10);
const HAS_SANDBOX = (await findTestBubblewrap()) !== undefined;

/** Counts the rounds whose host had served another agent before. */
let reusedRounds = 0;

/** A run on the default branch leaves a used host, so the task gets one unless the orchestrator is killed first. */
async function useOneHost(whoosh: RunningWhoosh): Promise<void> {
  const { items } = await whoosh.rest.get<{ items: { id: string }[] }>('/api/v1/repositories');
  await whoosh.rest.send('POST', `/api/v1/repositories/${items[0]?.id}/setup`, {});
  await until(async () => (await endedAgents(whoosh.directory)).some(({ waits }) => waits), {
    timeoutMs: 90_000,
    everyMs: 250,
    describe: 'a host waits after the run of the setup',
  });
}

async function play(disturb: (whoosh: RunningWhoosh) => void = () => {}): Promise<Snapshot> {
  const env = { ...QUIET, ...(HAS_SANDBOX && { WHOOSH_SANDBOX: 'on' }) };
  await using whoosh = await startWhoosh({ env, hasGiteaProxy: true });
  await runBothJobs(whoosh, async () => {
    if (HAS_SANDBOX) await useOneHost(whoosh);
    disturb(whoosh);
  });
  reusedRounds += (await endedAgents(whoosh.directory)).filter(({ runs }) => runs > 1).length;
  // Await it here, because the snapshot needs the running system.
  return await snapshot(whoosh);
}

let failed = 0;
let passed = 0;
function compare(name: string, expected: Snapshot, actual: Snapshot): void {
  if (isDeepStrictEqual(actual, expected)) {
    passed += 1;
    console.log(`  ok   ${name}`);
    return;
  }
  failed += 1;
  console.log(`  FAIL ${name}: replay with make chaos PART=main-workflow SEED=${SEED}`);
  for (const part of ['tables', 'lives'] as const) {
    for (const key of new Set([...Object.keys(expected[part]), ...Object.keys(actual[part])])) {
      if (isDeepStrictEqual(expected[part][key], actual[part][key])) continue;
      console.log(
        `       ${key}\n         expected ${JSON.stringify(expected[part][key])}\n         found    ${JSON.stringify(actual[part][key])}`,
      );
    }
  }
}

console.log(`SEED=${SEED}: an undisturbed run first`);
const undisturbed = await play();
assert(!HAS_SANDBOX || reusedRounds > 0, 'The undisturbed run has reused no agent host.');
for (let round = 0; round < KILLS_EACH; round++) {
  const seeds = VICTIMS.map((_, index) => SEED + round * VICTIMS.length + index);
  try {
    let kills: readonly ReturnType<typeof killAt>[] = [];
    const after = await play((whoosh) => {
      kills = VICTIMS.map((victim, index) => killAt(whoosh, victim, seeds[index] ?? SEED));
      for (const kill of kills) kill.arm();
    });
    assert.deepEqual(
      kills.map((kill) => kill.done()),
      VICTIMS.map(() => true),
    );
    compare(`round ${round + 1} of ${KILLS_EACH}: kill -9 of ${VICTIMS.join(', ')}`, undisturbed, after);
  } catch (cause) {
    failed += 1;
    console.log(`  FAIL round ${round + 1}: replay with make chaos PART=main-workflow SEED=${SEED}\n`, cause);
  }
}
try {
  let frozen: ReturnType<typeof freezeBroker> | undefined;
  const after = await play((whoosh) => void (frozen = freezeBroker(whoosh)));
  assert.deepEqual(await frozen, { statusWhileAway: 503 });
  compare(`the broker away for ${BROKER_AWAY_MS / 1_000} s`, undisturbed, after);
} catch (cause) {
  failed += 1;
  console.log(`  FAIL nats-server suspended\n`, cause);
}
console.log(`${passed} passed, ${failed} failed; ${reusedRounds} rounds had a reused host`);
process.exit(failed === 0 ? 0 : 1);
