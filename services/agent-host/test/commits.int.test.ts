import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { feedback, record } from './earlier-work.ts';
import { DONE, playRound, TASK } from './play-round.ts';
import { BOT, TestGateway } from './test-gateway.ts';

const KEY = `AKIA${'A'.repeat(16)}`;
const SIGN_OFF = `Signed-off-by: ${BOT.name} <${BOT.email}>`;
const FIXED = {
  outcome: 'done',
  summary: 'Done.',
  answers: [{ feedback: 1, answer: 'fixed', text: 'Yes.' }],
};

/** A pull request with one commit and one comment. */
async function withEarlierRound(author: string) {
  const gateway = await TestGateway.start(TASK);
  const head = gateway.commit(gateway.task.branch, { greeting: 'hi\n' }, author);
  gateway.task = {
    ...gateway.task,
    rounds: [record(1, { head, title: 'Greet' })],
    feedback: [feedback(1, 'Correct the message.')],
  };
  return gateway;
}

function installServerHook(gateway: TestGateway, script: string) {
  const folder = join(gateway.git('rev-parse', '--absolute-git-dir'), 'hooks');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'pre-receive'), `#!/bin/sh\n${script}\n`);
  chmodSync(join(folder, 'pre-receive'), 0o755);
}

test('the commits of the agent arrive with their messages and sign-offs, and without what a person must change', async () => {
  await using gateway = await TestGateway.start(TASK);
  const round = await playRound(gateway, [
    `echo 1 > a; echo '* @x' > CODEOWNERS; git add -A; git commit -qsm 'feat(@shop/ui): add a' -m 'Fixes #3'
     echo 2 > CODEOWNERS; git commit -qam 'chore: only owners'
     git rm -qf CODEOWNERS; echo 2 > b; git add b; git commit -qsm 'feat: add b' --author 'Ada <ada@example.com>'
     echo 3 > c`,
  ]);
  expect(round.log()).toEqual(['feat(@shop/ui): add a', 'feat: add b', 'Add a greeting']);
  expect(new Set(round.log('%ae %ce'))).toEqual(new Set([`${BOT.email} ${BOT.email}`]));
  const messages = round.log('%B');
  expect(messages.filter((line) => line === SIGN_OFF)).toHaveLength(3);
  expect(messages).toEqual(
    expect.arrayContaining(['Fixes issue #3', 'Co-authored-by: Ada <ada@example.com>']),
  );
  expect(gateway.git('log', '--all', '--format=%H', '--', 'CODEOWNERS')).toBe('');
  expect(round.notices).toEqual([expect.stringContaining('words in it that would close an issue')]);
});

test('a secret that a later commit removes does not stay in the history', async () => {
  await using gateway = await TestGateway.start(TASK);
  const round = await playRound(gateway, [
    `echo ${KEY} > config; git add -A; git commit -qm 'feat: use ${KEY}'`,
    `echo none > config; git commit -qam 'fix: remove the key'`,
  ]);
  expect(round.log()).toEqual(['fix: remove the key']);
  expect(gateway.git('cat-file', '--batch-all-objects', '--batch')).not.toContain(KEY);
  expect(round.notices).toContainEqual(expect.stringContaining('one of them contained a secret'));
});

test('an agent corrects its own pushed commit', async () => {
  await using gateway = await withEarlierRound(BOT.email);
  const round = await playRound(gateway, [{ run: `git commit -qs --amend -m 'docs: greet'`, says: FIXED }], {
    round: 2,
  });
  expect(round.log()).toEqual(['docs: greet']);
  expect(round).toMatchObject({ outcome: 'done', notices: [], answers: [{ answer: 'fixed' }] });
});

test.each([
  { name: 'that of a person', author: 'dev@example.com', notice: 'rewritten commits of other people' },
  { name: 'on a branch without forced pushes', author: BOT.email, notice: 'allows no forced push' },
])('a rewritten commit stays when it is $name', async ({ author, notice }) => {
  await using gateway = await withEarlierRound(author);
  gateway.git('config', 'receive.denyNonFastForwards', String(author === BOT.email));
  const run = `echo hello > greeting; git commit -qa --amend -m 'docs: greet'`;
  const round = await playRound(gateway, [{ run, says: FIXED }], { round: 2 });
  expect(round.log()).toEqual(['by a person', 'docs: greet']);
  expect(round.head).toBe(gateway.git('rev-parse', gateway.task.branch));
  expect(round.notices).toEqual([expect.stringContaining(notice)]);
});

test.each([
  { title: 'Greet', answer: 'declined' },
  { title: 'docs: greet', answer: 'fixed' },
])('without a new commit and with the title $title, "fixed" becomes $answer', async ({ title, answer }) => {
  await using gateway = await withEarlierRound(BOT.email);
  gateway.commit('main', { other: '1\n' });
  const round = await playRound(gateway, [{ says: { ...FIXED, title } }], { round: 2 });
  expect(round.answers).toMatchObject([{ answer }]);
});

const HOOKS = {
  '.whoosh.yaml':
    'setup: cp -r hooks .git/own && chmod +x .git/own/* && git config core.hooksPath .git/own\n',
  'hooks/commit-msg': `#!/bin/sh\ngrep -q '^feat: ' "$1" || { echo needs a type; exit 1; }\nprintf '\\nChange-Id: I1\\n' >> "$1"\n`,
  'hooks/pre-push': `#!/bin/sh\nread ref id rest\n! git grep -q debugger "$id" -- a || { echo no debugger; exit 1; }\n`,
};

test('the hooks that the setup installs run for the commit and the push of WHOOSH', async () => {
  await using gateway = await TestGateway.start(TASK, HOOKS);
  const says = { ...DONE, title: 'feat: greet' };
  const round = await playRound(gateway, ['echo debugger > a', { says }, { run: 'echo 1 > a', says }]);
  expect(round.prompts[1]).toContain('needs a type');
  expect(round.prompts[2]).toContain('no debugger');
  expect(round.log('%s %(trailers:separator=%x2C)')).toEqual([
    'feat: greet Change-Id: I1',
    'feat: greet Change-Id: I1',
  ]);
  expect(round).toMatchObject({ outcome: 'done', checks: [] });
});

test('work that a hook keeps refusing is kept, with a failed check', async () => {
  await using gateway = await TestGateway.start(TASK, HOOKS);
  const round = await playRound(gateway, ['echo 1 > a', 'true', 'true']);
  expect(round.files()).toEqual(['a']);
  expect(round.checks).toMatchObject([{ status: 'failed', output: expect.stringContaining('needs a type') }]);
});

test('no agent starts when the server would reject the push', async () => {
  await using gateway = await TestGateway.start(TASK);
  installServerHook(gateway, 'echo only feat branches; exit 1');
  const round = await playRound(gateway, ['echo 1 > a']);
  expect(round).toMatchObject({
    outcome: 'failed',
    prompts: [],
    summary: expect.stringContaining('only feat branches'),
  });
});

test('the agent learns what the server wants of a commit, and the trial leaves no branch', async () => {
  await using gateway = await TestGateway.start(TASK);
  installServerHook(
    gateway,
    'read old new ref; ! git log --format=%s $new --not --all | grep -qv SHOP- || { echo name a ticket; exit 1; }',
  );
  const round = await playRound(gateway, [{ says: { outcome: 'no_change', summary: 'It greets already.' } }]);
  expect(round.prompts[0]).toContain('name a ticket');
  expect(gateway.git('for-each-ref', '--format=%(refname)')).toBe('refs/heads/main');
});

test('a moved folder counts each file once, and is no deleted test', async () => {
  const files = Object.fromEntries(
    [1, 2, 3].map((number) => [`ui/test/${number}.js`, `expect(${number});\n`]),
  );
  await using gateway = await TestGateway.start({ ...TASK, files_max: 3 }, files);
  expect(await playRound(gateway, ['git mv ui web'])).toMatchObject({ outcome: 'done', notices: [] });
});

test('what git would commit arrives, or is named', async () => {
  await using gateway = await TestGateway.start(TASK, { '.gitignore': '*.log\n', tool: 'true\n' });
  const round = await playRound(gateway, [
    `echo 0 > lost; git stash -qu
     echo 1 > kept.log; git add -f kept.log; echo 2 > other.log; chmod +x tool; ln -s tool link
     mkdir __pycache__; echo 3 > __pycache__/a.pyc; git worktree add -q --detach second`,
  ]);
  expect(round.files()).toEqual(['kept.log', 'link', 'tool']);
  expect(round.notices.map((notice) => notice.split('`')[1])).toEqual(['second', '__pycache__/', 'stash']);
});

test.each([
  'rm -rf .git',
  'rm -rf .git; git init -q; git add -A; git commit -qm all',
  'git checkout -q --orphan new',
])('the files arrive after `%s`', async (run) => {
  await using gateway = await TestGateway.start(TASK);
  expect((await playRound(gateway, [`echo 1 > a; ${run}`])).files()).toEqual(['a']);
});

test('unfinished work of a failed round gets its message and passes the hooks in the next one', async () => {
  await using gateway = await TestGateway.start(TASK, { ...HOOKS, 'AGENTS.md': 'Base.\n' });
  const failed = await playRound(gateway, [
    { run: 'echo 1 > a; echo More. >> AGENTS.md', says: '' },
    { says: '' },
  ]);
  expect(failed.log()).toEqual(['Work in progress: Add a greeting']);
  gateway.commit('main', { other: '1\n' });
  const round = await playRound(gateway, ['true', { says: { ...DONE, title: 'feat: greet' } }], { round: 2 });
  expect(round.prompts[1]).toMatch(/git hook commit-msg[\s\S]*needs a type/);
  expect(round.log()).toEqual(['feat: greet', `Merge branch 'main' into ${gateway.task.branch}`]);
  expect(round.files()).toEqual(['AGENTS.md', 'a']);
  expect(gateway.read(gateway.task.branch, 'AGENTS.md')).toBe('Base.\nMore.\n');
});
