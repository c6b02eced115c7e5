/**
 * The four sources of upkeep in one whole WHOOSH, with a real test runner and a script as the agent. In `make chaos PART=upkeep`, the bot is the
 * real Renovate, and the services are also killed at times that the seed decides.
 */
import { join } from 'node:path';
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
const KILLS = { max: 6, afterMsMin: 20_000, afterMsMax: 50_000 };
const SCENE = { concurrent: true, timeout: 600_000 };

let whoosh: RunningWhoosh;
const timers: NodeJS.Timeout[] = [];

function kill(): void {
  try {
    whoosh.kill('services');
  } catch {
    // Another scene has just killed them, and this step happens around that.
  }
}

beforeAll(async () => {
  const agent = `'${join(import.meta.dirname, '../upkeep/upkeep-agent.sh')}' {prompt_file}`;
  const env = { ...SCRIPT_AGENT, WHOOSH_AGENT_COMMAND: agent, WHOOSH_UPKEEP: 'unisolated' };
  whoosh = await startWhoosh({ inOneProcess: true, env });
  if (typeof SEED !== 'number') return;
  const random = new Random(SEED);
  for (let atMs = 0; timers.length < KILLS.max;)
    timers.push(setTimeout(kill, (atMs += random.int(KILLS.afterMsMin, KILLS.afterMsMax))));
});

afterAll(async () => {
  for (const timer of timers) clearTimeout(timer);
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
