import { environments, upkeep, usage } from '@whoosh/contracts';
import { newId } from '@whoosh/lifecycle';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type GiteaPull, until } from '@whoosh/testkit';
import { type IntakeEnvironment, openIntakeEnvironment, REPO } from './running-monitor.ts';

const FILE = 'checks: [make test]\n';
const PASSED = { name: 'make test', status: 'passed', exit_code: 0, output: 'ok' } as const;

let environment: IntakeEnvironment;
let monitor: AsyncDisposable;
let repositoryId: string;

beforeAll(async () => {
  environment = await openIntakeEnvironment();
  monitor = await environment.startMonitor();
  repositoryId = await environment.addRepository();
});
afterAll(async () => {
  await monitor[Symbol.asyncDispose]();
  await environment[Symbol.asyncDispose]();
});

/** Stores a setup run that has ended on the present commit of `main`. */
async function endedRun(change: Partial<environments.RunReport>, status = 'passed'): Promise<string> {
  const report: environments.RunReport = {
    branch: 'main',
    commit: (await environment.dev.tipOf(REPO, 'main'))!,
    has_rules_file: false,
    recognised: ['`Makefile`: `make test`'],
    steps: [],
    checks: [PASSED],
    notices: [],
    proposed_file: FILE,
    ...change,
  };
  const id = newId();
  await environment.sql.query(
    `insert into environment_runs (id, repository_id, kind, install_key, needs_archive, secrets_version, requested_by, status, report, is_released, created_at, ended_at)
     values ($1, $2, 'setup', '', false, '', 'user:ada', $3, $4, true, now(), now())`,
    [id, repositoryId, status, report],
  );
  return id;
}

const getPull = (number: number) => environment.dev.pull(REPO, number);
const propose = (id: string) => environment.bus.call(environments.proposeFile, { id }, { timeoutMs: 30_000 });
const fileOf = ({ head }: GiteaPull) => environment.dev.readFile(REPO, '.whoosh.yaml', head.ref);

test('the same file has one pull request, and another file replaces it', async () => {
  const id = await endedRun({});
  const other = await endedRun({});
  const both = await Promise.all([propose(id), propose(other)]);
  const [{ number }] = both;
  expect(both.map((one) => one.number)).toEqual([number, number]);
  expect(both.filter((one) => one.is_new)).toHaveLength(1);
  const first = await getPull(number);
  expect(first).toMatchObject({
    title: 'Add .whoosh.yaml',
    head: { ref: expect.stringMatching(/^whoosh\/setup-/) },
  });
  expect(first.body).toContain('All steps and checks have passed.');
  expect(await fileOf(first)).toBe(FILE);

  const failed = { ...PASSED, status: 'failed', exit_code: 2, output: '```\nfixes #1 @dev\nboom' } as const;
  const later = await propose(
    await endedRun({ proposed_file: `${FILE}setup: make\n`, checks: [failed] }, 'failed'),
  );
  expect(later).toMatchObject({ is_new: true, replaced: [number] });
  expect((await getPull(number)).state).toBe('closed');
  const { title, body } = await getPull(later.number);
  expect(title).toMatch(/^WIP/);
  expect(body).toMatch(/The run has failed\.[^]*`make test` \*\*failed\*\* \(exit code 2\)/);
  // Gitea ignores a mention in code. It would act on the closing word in a commit message, but not with two spaces.
  expect(body).toContain('````text\n```\nfixes  #1 @dev\nboom\n````');

  // The branch of the closed one is still there.
  expect(await propose(id)).toMatchObject({ is_new: true, replaced: [later.number] });
});

test('a request for changes on a proposal asks for the setup by an agent, and gets its answer', async () => {
  const tokens = { input: 0, cache_read: 0, cache_write: 0, output: 0 };
  environment.bus.serve(usage.usageSummary, async () => ({
    calls: 0,
    tokens,
    cost_usd: 0,
    items: [],
    budgets: [],
  }));
  environment.bus.serve(upkeep.getConditions, async () => ({
    is_isolated: true,
    budget: { spent_usd: 0, limit_usd: 20 },
  }));
  const { number } = await propose(await endedRun({}));
  await environment.dev.review(REPO, number, { event: 'REQUEST_CHANGES', body: 'Use `make check`.' });
  const answer = await until(async () => (await environment.dev.comments(REPO, number))[0]);
  expect(answer.body).toContain('**Setup started**');
  expect((await environment.dev.issue(REPO, number + 1)).body).toContain('Use `make check`.');
});

test('a run without a file, or with a token in it, opens nothing', async () => {
  await expect(propose(newId())).rejects.toMatchObject({ code: 'not_found' });
  await expect(propose(await endedRun({ proposed_file: null }))).rejects.toThrow('nothing to add');
  const leaking = await endedRun({ proposed_file: `setup: echo ${environment.token}\n` });
  await expect(propose(leaking)).rejects.toThrow('contains a secret');
});

test('a present file is replaced on a branch with its prefix, unless it has changed since the run or Gitea refuses', async () => {
  const { admin } = environment;
  const outdated = await endedRun({});
  const present = 'branch_prefix: feat/\n';
  await admin.commit(REPO, { branch: 'main', files: { '.whoosh.yaml': present } });
  await expect(propose(outdated)).rejects.toThrow('has changed on main since this run');
  await expect(propose(await endedRun({ proposed_file: present }))).rejects.toThrow(
    'main has this .whoosh.yaml already',
  );

  const id = await endedRun({ has_rules_file: true, proposed_file: present + FILE });
  await admin.protect(REPO, 'feat/*');
  await expect(propose(id)).rejects.toThrow(
    /Gitea has not accepted the branch feat\/setup-.*`branch_prefix`/,
  );
  await admin.protect(REPO, 'feat/*', { enable_push: true });
  const pull = await getPull((await propose(id)).number);
  expect([pull.head.ref, await fileOf(pull)]).toEqual([
    expect.stringMatching(/^feat\/setup-/),
    present + FILE,
  ]);
});
