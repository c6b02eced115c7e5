/** Upkeep in a whole WHOOSH, with a real test runner and a script as the agent. */
import { join } from 'node:path';
import { type upkeep } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT, UserRepository } from '../main-workflow/user-repository.ts';

const WAIT = { timeoutMs: 200_000, everyMs: 500 };
const RULES = `checks: [node --test]\npaths: {allowed: [.whoosh.yaml]}\nupkeep: {red_branch: fix}\n`;
const FILES = {
  '.whoosh.yaml': RULES,
  'abs.mjs': 'export const abs = Math.abs;\n',
  'abs.test.mjs': `import assert from 'node:assert';\nimport test from 'node:test';\nimport { abs } from './abs.mjs';\ntest('drops the sign', () => {\n  assert.equal(abs(-1), 1);\n});\n`,
};
const notes = (from: number, to: number) =>
  `for n in $(seq ${from} ${to}); do echo $n > notes; git add notes; git commit -qm "Note $n"; done`;

test('one of 20 commits breaks a test: a bisection that is killed leaves one issue with this commit, and the fix has proof', async () => {
  const agent = `'${join(import.meta.dirname, '../main-workflow/repairing-agent.sh')}' {prompt_file}`;
  const env = { ...SCRIPT_AGENT, WHOOSH_AGENT_COMMAND: agent, WHOOSH_UPKEEP: 'unisolated' };
  await using whoosh = await startWhoosh({ inOneProcess: true, env });
  const { rest, database } = whoosh;
  const repository = await (await UserRepository.create(whoosh, 'abs', FILES)).watch();
  const rows = async (query: string) => (await database.query(query)).rowCount ?? 0;
  await until(() => rows(`select from upkeep_sources where memory ? 'oldCommit'`).then(Boolean), WAIT);

  await repository.sh(`${notes(1, 6)}; git checkout -qb tidy; echo 'export const abs = Number;' > abs.mjs`);
  const bad = await repository.sh(
    `git commit -qam 'Tidy up'; git push -q origin main tidy; git rev-parse HEAD`,
  );
  const { number } = await repository.api<{ number: number }>('POST', '/pulls', {
    base: 'main',
    head: 'tidy',
    title: 'Tidy',
  });
  await until(() => repository.api('POST', `/pulls/${number}/merge`, { Do: 'merge' }).then(() => true), WAIT);
  const head = await repository.sh(
    `git checkout -q main; git pull -q origin main; ${notes(7, 18)}; git push -q origin main; git rev-parse HEAD`,
  );
  const status = { context: 'ci', state: 'failure', target_url: 'https://ci.example.com/7' };
  await repository.api('POST', `/statuses/${head}`, status);

  await until(() => rows(`select from environment_runs where status = 'running'`).then(Boolean), {
    ...WAIT,
    everyMs: 50,
  });
  whoosh.kill('services');
  const read = async () => (await rest.get<upkeep.Overview>('/api/v1/upkeep')).items[0]?.last_run;
  const issue = await until(async () => (await read())?.issue, WAIT);
  const { body } = await repository.api<{ body: string }>('GET', `/issues/${issue}`);
  for (const text of [
    '`drops the sign`',
    `${bad}, from pull request #${number}`,
    status.target_url,
    '-1 == 1',
  ])
    expect(body).toContain(text);

  const pull = await repository.pullOf(issue);
  expect(pull.draft).toBe(false);
  expect(pull.body).toContain('**Fails before and passes now:** `drops the sign`');
  expect(pull.body).toContain('only a person may change `upkeep`');
  expect(await repository.api('GET', `/pulls/${pull.number}/files`)).toMatchObject([{ filename: 'abs.mjs' }]);
  expect(await repository.api('GET', '/issues?state=all')).toHaveLength(3);

  await until(
    () => repository.api('POST', `/pulls/${pull.number}/merge`, { Do: 'merge' }).then(() => true),
    WAIT,
  );
  await until(async () => (await read())?.result === 'merged', WAIT);
  const merged = async (work: string) =>
    (await rest.get<{ total: { merged: number } }>(`/api/v1/insights?work=${work}`)).total.merged;
  await until(async () => (await merged('upkeep')) === 1, WAIT);
  expect(await merged('requested')).toBe(0);
}, 600_000);
