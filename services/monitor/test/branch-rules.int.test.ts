/** The rules of a repository for branches, signatures and the size of a pull request. */
import { git } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { completeCouncil, playCouncil } from './running-council.ts';
import { REPO, untilInForge } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
});
afterEach(() => on[Symbol.asyncDispose]());

const setRules = (text: string) =>
  on.environment.admin.commit(REPO, { branch: 'main', files: { '.whoosh.yaml': text } });
const commentWith = (text: string) =>
  untilInForge(async () => (await on.comments(1)).find((body) => body.includes(text)), { describe: text });
const checkedPull = async () => {
  const isFinal = (body: string) => /^\*\*Pull request #\d+\*\* is (ready|a draft, because)/.test(body);
  await untilInForge(async () => (await on.comments(1)).some(isFinal), { describe: 'the judgement' });
  return (await on.pulls())[0]!;
};

async function labelAgain(rules?: string): Promise<void> {
  await on.dev.removeLabel(REPO, 1, 'bzzz-task');
  await until(async () => !(await on.task()).labels.includes('bzzz-task'), { describe: 'no label' });
  if (rules !== undefined) await setRules(rules);
  await on.dev.addLabels(REPO, 1, ['bzzz-task']);
  await until(async () => (await on.task()).kind === 'work', { describe: 'new work' });
}

test('the prefix of the file wins over that of the operator, and an attempt keeps its own', async () => {
  const { admin } = on.environment;
  await on.restart({ branchPrefix: 'bot/' });
  await admin.protect(REPO, 'bot/*');
  await on.newTask();
  expect(await commentWith('**Not started**')).toMatch(/begin with `bot\/`.*`branch_prefix`/);
  await labelAgain('\uFEFFbranch_prefix: feat/\r\n');
  expect((await on.task()).branch).toBe('feat/1-add-retry');
  await setRules('branch_prefix: fix-');
  await on.submit({ head: await on.commit('retry', 'feat/1-add-retry') });
  expect((await checkedPull()).head.ref).toBe('feat/1-add-retry');
  // The open pull request of the first attempt is not taken for that of somebody else.
  await labelAgain();
  expect((await on.task()).branch).toBe('fix-1-add-retry.2');
});

test('a blocked branch names the error in the file that could set another prefix', async () => {
  await on.environment.admin.protect(REPO, 'whoosh/*');
  await setRules('branch_prefix: feat/../');
  await on.newTask();
  expect(await commentWith('**Not started**')).toMatch(/because it is invalid.*beginning of a branch name/);
});

test('the branch of a plan has the prefix too', async () => {
  playCouncil(on);
  await setRules('branch_prefix: feat/');
  await completeCouncil(on);
  await commentWith('has the plan');
  expect((await on.pulls())[0]?.head.ref).toBe('feat/1-kickoff');
});

test.each([
  { key: null, warning: 'has no signing key' },
  { key: { format: 'ssh', id: 'SHA256:other' }, warning: 'Gitea does not know the key' },
] as const)('a base that requires signatures warns before the work: $warning', async ({ key, warning }) => {
  const { bus, admin } = on.environment;
  bus.serve(git.getSigningKey, () => Promise.resolve({ key }));
  await bus.flush();
  await admin.protect(REPO, 'main', { require_signed_commits: true });
  await on.newTask();
  expect(await commentWith('**Signed commits are required**')).toContain(warning);
  await on.submit({ head: await on.commit('retry') });
  const { draft, body } = await checkedPull();
  expect([draft, body]).toEqual([true, expect.stringContaining('`main` requires signed commits')]);
});

test('a bot that cannot read the protection says that its commits are unsigned', async () => {
  await on.environment.admin.addCollaborator(REPO, 'whoosh', 'write');
  await on.environment.admin.protect(REPO, 'main', { require_signed_commits: true });
  expect((await on.newPullRequest()).body).toContain('The commits are unsigned. `main` is protected');
});

test('a rename counts once towards the limit of the operator', ON_GITEA, async () => {
  const { admin, gitea } = on.environment;
  await on.restart({ filesMax: 2 });
  const names = ['a', 'b'];
  await admin.commit(REPO, { branch: 'main', files: Object.fromEntries(names.map((name) => [name, name])) });
  await on.newTask();
  const files = names.map((name) => ({ operation: 'rename', from_path: name, path: `ui/${name}` }));
  const moved = await gitea
    .as('whoosh')
    .send<{ commit: { sha: string } }>('POST', `/repos/${REPO}/contents`, { new_branch: BRANCH, files });
  await on.submit({ head: moved.commit.sha });
  expect((await checkedPull()).draft).toBe(false);
  await on.submit({ round: 2, head: await on.commit('a third file') });
  await untilInForge(async () => (await on.pulls())[0]?.body.includes('3 files changed. With more than 2'));
  expect((await on.pulls())[0]?.draft).toBe(true);
});
