import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { playRound, TASK } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

async function withHistory() {
  const gateway = await TestGateway.start(TASK, { greeting: 'old\n' });
  gateway.git('tag', 'v1.0.0', 'main');
  gateway.commit('main', { greeting: 'new\n' });
  gateway.commit('release', { fix: '1\n' });
  return gateway;
}

test.each([
  { name: 'a shared mirror', shared: 'true', missing: '0' },
  { name: 'a partial clone', shared: 'false', missing: '2' },
])(
  'with $name, the checkout is an ordinary clone that can fetch and cannot push',
  async ({ shared, missing }) => {
    await using gateway = await withHistory();
    const run = `{ git rev-list --objects --all --missing=print | grep -c '^?' || true
    git describe --tags --abbrev=0; git rev-parse --abbrev-ref origin/HEAD; git diff --name-only main origin/release
    git show v1.0.0:greeting; git config remote.origin.url; git fetch -q && echo fetched
    git push -q origin HEAD:refs/heads/${gateway.task.branch} 2>&1 | grep -o 'cannot push'; } > $HOME/seen; cp $HOME/seen .; echo newer > greeting`;
    const round = await playRound(gateway, [run], { env: { WHOOSH_AGENT_CACHE_SHARED: shared } });
    expect(round).toMatchObject({ outcome: 'done', notices: [] });
    expect(gateway.read(gateway.task.branch, 'seen').trim().split('\n')).toEqual([
      missing,
      'v1.0.0',
      'origin/main',
      'fix',
      'old',
      'https://git.example.com/dev/shop.git',
      'fetched',
      'cannot push',
    ]);
  },
);

test('a second task stores no history', async () => {
  await using gateway = await withHistory();
  const workFolder = await mkdtemp(join(tmpdir(), 'whoosh-work-'));
  await using folders = new AsyncDisposableStack();
  folders.defer(() => rm(workFolder, { recursive: true, force: true }));
  await playRound(gateway, ['echo 1 > a'], { workFolder });
  gateway.task = { ...gateway.task, task_id: randomUUID(), branch: 'whoosh/8' };
  expect((await playRound(gateway, ['git log -p > log'], { workFolder })).files()).toEqual(['log']);
  const own = execFileSync('find', [join(workFolder, `${gateway.task.task_id}.1`), '-type', 'f'], {
    encoding: 'utf8',
  });
  expect(own).not.toMatch(new RegExp(`\\.pack$|${gateway.git('rev-parse', 'v1.0.0').slice(2)}`, 'm'));
});

test('a submodule and a file of Git LFS that cannot be read are named to the agent and in the result', async () => {
  const pointer = `version https://git-lfs.github.com/spec/v1\noid sha256:${'a'.repeat(64)}\nsize 5\n`;
  await using gateway = await TestGateway.start(TASK, {
    '.gitattributes': '*.png filter=lfs -text\n',
    'old.png': pointer,
  });
  const git = gateway.task.git && { ...gateway.task.git, server_urls: [`${gateway.url}/anonymous/`] };
  gateway.task = { ...gateway.task, git };
  const link = `git update-index --add --cacheinfo 160000,${'b'.repeat(40)},lib; mkdir lib
    printf '[submodule "lib"]\\npath = lib\\nurl = ../lib.git\\n' > .gitmodules`;
  await playRound(gateway, [link]);
  const round = await playRound(gateway, ['echo 1 > a'], { round: 2 });
  expect(round.files()).toEqual(['.gitmodules', 'a', 'lib']);
  expect(round.notices).toEqual([
    'The submodule `lib` is missing or incomplete in the checkout: The task of this agent is not in this repository.',
    expect.stringMatching(/Git LFS.*pointers/),
  ]);
  for (const notice of round.notices) expect(round.prompts[0]).toContain(notice);
});
