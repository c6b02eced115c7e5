/**
 * The four sources of upkeep in one whole WHOOSH, with a real test runner and a script as the agent. In `make chaos PART=upkeep`, the bot is the
 * real Renovate, and the services are also killed at times that the seed decides.
 */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Random } from '@whoosh/stdx';
import { afterAll, beforeAll, test } from 'vitest';
import { type RunningWhoosh, startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT } from '../main-workflow/user-repository.ts';
import { playFailedUpdate } from '../upkeep/failed-update.ts';
import { playFirstReview } from '../upkeep/first-review.ts';
import { playRedBranch } from '../upkeep/red-branch.ts';
import { playSchedule } from '../upkeep/schedule.ts';
import { renovate, scriptedBot } from '../upkeep/update-bots.ts';

const SEED = process.env['UPKEEP_CHAOS'] && Number(process.env['SEED']);
const KILLS = { max: 6, afterMsMin: 5_000, afterMsMax: 25_000 };
const SCENE = { concurrent: true, timeout: 600_000 };

let whoosh: RunningWhoosh;
const ended = new AbortController();

function kill(): void {
  try {
    whoosh.kill('services');
  } catch {
    // Another scene has just killed them, and this step happens around that.
  }
}

/** Each pause begins when the services are ready again, so that a slow machine gets work done too. */
async function killAtRandom(random: Random): Promise<void> {
  const isReady = () => whoosh.run.supervisor.processes.every(({ state }) => state === 'running');
  for (let count = 0; count < KILLS.max; count += 1) {
    do await delay(1_000, 0, { signal: ended.signal });
    while (!isReady());
    await delay(random.int(KILLS.afterMsMin, KILLS.afterMsMax), 0, { signal: ended.signal });
    kill();
  }
}

beforeAll(async () => {
  const agent = `'${join(import.meta.dirname, '../upkeep/upkeep-agent.sh')}' {prompt_file}`;
  const env = { ...SCRIPT_AGENT, WHOOSH_AGENT_COMMAND: agent, WHOOSH_UPKEEP: 'unisolated' };
  whoosh = await startWhoosh({ inOneProcess: true, env });
  if (typeof SEED === 'number') void killAtRandom(new Random(SEED)).catch(() => undefined);
});

afterAll(async () => {
  ended.abort();
  await whoosh[Symbol.asyncDispose]();
});

test(
  'one of 20 commits breaks a test: a bisection that is killed leaves one issue with this commit, and the fix has proof',
  SCENE,
  () => playRedBranch(whoosh, kill),
);

test('a scheduled run that is killed leaves one issue and one pull request', SCENE, () =>
  playSchedule(whoosh, kill),
);

test(
  "a person's test that passes anyway is exposed without a model, and later reviews repeat nothing",
  SCENE,
  () => playFirstReview(whoosh),
);

test(
  'a major update that breaks the build gets one repair, which keeps the update and outlasts a rebase',
  SCENE,
  () => playFailedUpdate(whoosh, typeof SEED === 'number' ? renovate : scriptedBot),
);
