import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { playRound } from './play-round.ts';
import { scriptedProfile } from './start-host.ts';
import { startRound } from './start-round.ts';
import { TestGateway } from './test-gateway.ts';

const TASK = { title: 'Add a greeting', body: 'Greet the reader.' };
const DONE = { outcome: 'done', title: 'Add a greeting', summary: 'It greets.' };

test.each([
  [
    { '.whoosh.yaml': 'paths:\r\n  protected:\r\n    - *.lock\r\n' },
    0,
    /on the branch main is invalid: line 3: .*single quotes/,
  ],
  [{ '.whoosh.yml': 'checks: []\n' }, 0, /`\.whoosh\.yml`, which WHOOSH does not read\. Rename it/],
  [
    { '.whoosh.yaml': 'env:\n  A: b\n  setup: make\n', 'whoosh.yml': 'jobs: {}\n' },
    1,
    /"notices":\["`\.whoosh\.yaml`, `env\.setup` in line 3/,
  ],
])('the result names the mistake in %j', async (files, prompts, text) => {
  await using gateway = await TestGateway.start(TASK, files);
  const profile = scriptedProfile([{ files: { a: '1' }, says: DONE }]);
  await using host = await startRound(gateway, { profile });
  await until(() => gateway.results.length > 0, { timeoutMs: 60_000 });
  expect(JSON.stringify(gateway.results)).toMatch(text);
  expect(host.prompts()).toHaveLength(prompts);
});

test('a declared step that fails on a base with code shows that the repository is not set up', async () => {
  await using gateway = await TestGateway.start(TASK, { '.whoosh.yaml': 'setup: exit 1', 'main.c': '' });
  expect(await playRound(gateway, [])).toMatchObject({
    outcome: 'failed',
    checks: [{ cause: 'preparation' }],
  });
});

test('a declared step that lacks a program names it, and asks for no repair', async () => {
  await using gateway = await TestGateway.start(TASK, {
    '.whoosh.yaml': 'setup: no-such-tool',
    'main.c': '',
  });
  expect((await playRound(gateway, [])).checks).toMatchObject([
    { cause: 'program', note: 'The step `setup` needs `no-such-tool`, which is not installed.' },
  ]);
});
