import { test } from 'vitest';
import { until } from '@whoosh/testkit';
import {
  addRepository,
  merge,
  pullRequestReady,
  REPOSITORY,
  teamBecomes,
} from '../main-workflow/main-workflow.ts';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT } from '../main-workflow/user-repository.ts';

/** Longer than the interval of heartbeats. */
const WORK = 'echo hello > hello.txt; sleep 8';
const ISSUE = { title: 'Write hello.txt', body: `\`\`\`sh\n${WORK}\n\`\`\``, labels: ['bzzz-task'] };

test('without a pulse, heartbeats show that an agent works, and its pull request is merged', async () => {
  const env = { ...SCRIPT_AGENT, DEV_PULSES: '0', WHOOSH_BACKBEAT_ENABLED: 'false' };
  await using whoosh = await startWhoosh({ inOneProcess: true, env });
  await addRepository(whoosh);
  const { number } = await whoosh.gitea.open(REPOSITORY, ISSUE);
  await until(
    async () =>
      (await whoosh.rest.get<{ items: unknown[] }>('/api/v1/deployments?status=healthy')).items.length > 0,
    { timeoutMs: 60_000, everyMs: 250, describe: 'a healthy deployment' },
  );
  const { pull_request: pull } = await pullRequestReady(whoosh, number);
  await merge(whoosh, pull.number);
  await teamBecomes(whoosh, number, ['completed'], 60_000);
}, 400_000);
