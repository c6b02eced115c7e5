/** Red CI, a conflict and a broken base in a whole WHOOSH, with real jobs of Gitea Actions and a script as the agent. */
import { GiteaPerson, registerRunner, until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runWhoosh } from '../main-workflow/command-line.ts';
import { type SharedWhoosh, shareWhoosh } from '../main-workflow/shared-whoosh.ts';
import { FOR_TASKS, UserRepository } from '../main-workflow/user-repository.ts';

const WAIT = { timeoutMs: 120_000, everyMs: 300 };

let whoosh: SharedWhoosh;
let developer: { url: string; owner: GiteaPerson };

beforeAll(async () => {
  whoosh = await shareWhoosh(FOR_TASKS);
  const { gitea: url, tokens } = whoosh.run.file();
  developer = { url, owner: new GiteaPerson(url, { authorization: `token ${tokens.gitea}` }) };
});
afterAll(() => whoosh?.[Symbol.asyncDispose]());

const readFile = (repository: UserRepository, commit: string, path: string) =>
  repository.sh(`git fetch -q origin; git show ${commit}:${path}`);

test.concurrent('a red job of Actions is repaired from a line that only its log contains', async () => {
  const workflow =
    'name: CI\non: [pull_request]\njobs:\n  test: {runs-on: test, steps: [{run: make test}]}\n';
  const repository = await UserRepository.create(whoosh, 'ci', { '.gitea/workflows/ci.yaml': workflow });
  await repository.watch();
  const runner = await registerRunner(developer, repository.fullName);
  const issue = await repository.order(
    `total=$(sed -n 's/.*expected \\([0-9][0-9]*\\), got.*/\\1/p' "$1"); echo "\${total:-0}" > total.md`,
  );
  const expected = `${1_000 + Math.floor(Math.random() * 9_000)}`;

  const red = await until(() => runner.poll(), WAIT);
  const total = await readFile(repository, red.commit, 'total.md');
  await red.step({ result: 'failure', log: [`cart_test.go:12: expected ${expected}, got ${total}`] });
  await red.end(
    'failure',
    Array.from({ length: 2_000 }, (_, index) => `removing file ${index}`),
  );

  const green = await until(() => runner.poll(), WAIT);
  expect(await readFile(repository, green.commit, 'total.md')).toBe(expected);
  await green.end('success');
  expect(await repository.pullOf(issue)).toMatchObject({ draft: false, head: { sha: green.commit } });
});

test.concurrent('after a merge, the other pull request says that it conflicts, and is repaired', async () => {
  const repository = await (
    await UserRepository.create(whoosh, 'conflict', { 'list.md': 'start\n' })
  ).watch();
  const add = (word: string) =>
    repository.order(`grep -q ${word} list.md || echo ${word} >> list.md; sed -i '/^[<=>]\\{7\\}/d' list.md`);
  const issues = [await add('one'), await add('two')];
  const [one, two] = await Promise.all(issues.map((issue) => repository.pullOf(issue)));
  await developer.owner.merge(repository.fullName, one!.number);

  const repaired = await until(async () => {
    const pull = await repository.api<{ mergeable: boolean; head: { sha: string } }>(
      'GET',
      `/pulls/${two!.number}`,
    );
    return pull.head.sha !== two!.head.sha && pull.mergeable && pull.head.sha;
  }, WAIT);
  expect(await readFile(repository, repaired, 'list.md')).toBe('start\ntwo\none');
  const comments = await whoosh.gitea.comments(repository.fullName, two!.number);
  expect(comments.filter(({ body }) => body.includes('**Conflict with `main`** in `list.md`'))).toHaveLength(
    1,
  );
});

test.concurrent('a draft that is not checked becomes ready with its proof when a person repairs the base', async () => {
  const testOf = (name: string, condition: string) =>
    `require("node:test")("${name}", () => require("node:assert")(${condition}));`;
  const repository = await UserRepository.create(whoosh, 'broken', {
    '.whoosh.yaml': 'checks: [node --test]',
    'store.js': 'throw new Error("connect ECONNREFUSED 127.0.0.1:5432");',
    'fee.js': 'require("./store.js");\nexports.fee = 5;\n',
    'old.test.js': testOf('has a fee', 'require("./fee.js").fee > 0'),
  });
  await repository.watch();
  const script = `sed -i s/5/3/ fee.js; echo '${testOf('costs 3', 'require("./fee.js").fee === 3')}' > new.test.js`;
  const issue = await repository.order(script, 'Fix the fee');
  const { draft, head } = await repository.pullOf(issue);
  await runWhoosh(whoosh.directory, ['connect', whoosh.run.file().gateway], whoosh.run.file().tokens.admin);
  const listed = async () => (await runWhoosh(whoosh.directory, ['repos'])).out;
  expect([draft, await listed()]).toEqual([
    true,
    expect.stringContaining('dev/broken is not set up, because a database'),
  ]);

  await repository.push({ 'store.js': '' });
  const ready = await until(async () => {
    const pull = await repository.pullOf(issue);
    return !pull.draft && pull;
  }, WAIT);
  expect([ready.head.sha, ready.body]).toEqual([head.sha, expect.stringMatching(/passes now:.*costs 3/)]);
  expect(await listed()).not.toMatch(/dev\/broken.*not set up/);
});
