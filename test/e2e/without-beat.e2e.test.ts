import { delimiter } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { installCodingAgent, startTestProvider, type TestProvider, until } from '@whoosh/testkit';
import {
  addRepository,
  merge,
  pullRequestReady,
  REPOSITORY,
  teamBecomes,
} from '../main-workflow/main-workflow.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { WITHOUT_REVIEWER } from '../main-workflow/user-repository.ts';

const ISSUE = { title: 'Write hello.txt', body: 'The file says hello.', labels: ['bzzz-task'] };
/** Longer than the interval of heartbeats. */
const WORK = 'echo hello > hello.txt; sleep 8';

let provider: TestProvider;
let whoosh: RunningWhoosh;
beforeAll(async () => {
  const programs = await installCodingAgent('pi');
  const result = (fields: object) => ({ text: `\`\`\`json\n${JSON.stringify(fields)}\n\`\`\`` });
  provider = await startTestProvider({
    answer({ step }) {
      return step === 0
        ? { shell: WORK }
        : result({ outcome: 'done', title: 'Do it', summary: 'It is done.' });
    },
  });
  whoosh = await startWhoosh({
    inOneProcess: true,
    env: {
      DEV_AGENTS: '0',
      DEV_PULSES: '0',
      ...WITHOUT_REVIEWER,
      PATH: [programs, process.env['PATH']].join(delimiter),
      WHOOSH_AGENT: 'pi',
      WHOOSH_BACKBEAT_ENABLED: 'false',
      WHOOSH_OPENAI_BASE_URL: `${provider.url}/v1`,
      WHOOSH_OPENAI_API_KEY: 'sk-a-key',
    },
  });
  await addRepository(whoosh);
}, 400_000);
afterAll(async () => {
  await whoosh?.[Symbol.asyncDispose]();
  await provider?.[Symbol.asyncDispose]();
});

test('without a pulse, heartbeats show that an agent works, and its pull request is merged', async () => {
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
