/** The proof that a commit only merges the base, with real git. */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quietLog } from '@whoosh/testkit';
import { GitRunner } from '@whoosh/workspace/git';
import { noSandbox } from '@whoosh/workspace/isolation';
import { expect, test } from 'vitest';
import { type Mirror } from '../src/git/mirror.ts';
import { WorkRepository } from '../src/git/work-repository.ts';
import { findMergedInto } from '../src/runs/check-head.ts';

test('only a merge or rebase that git would make by itself, and only one of the base, continues an earlier head', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh-merges-'));
  const env = { PATH: process.env['PATH'], HOME: folder.path };
  const sh = (script: string) =>
    execFileSync('sh', ['-ec', `{ ${script}; } >/dev/null 2>&1; git rev-parse HEAD`], {
      cwd: folder.path,
      env,
    })
      .toString()
      .trim();
  const commit = (script: string) => sh(`${script}; git add *.txt; git commit -m change`);
  commit('git init -b main; git config user.name a; git config user.email a@example.com; seq 20 > both.txt');
  const approved = commit('git checkout -b work; sed -i s/^1$/first/ both.txt');
  const other = commit('git checkout -b other main; echo x > other.txt');
  const older = commit('git checkout main; sed -i s/^20$/last/ both.txt');
  const newer = commit('echo x > base.txt');
  const base = commit('sed -i s/^1$/rival/ both.txt');
  const from = (start: string, script: string) => sh(`git checkout ${start}; ${script}`);

  const runner = new GitRunner({
    isolation: noSandbox(),
    config: '/dev/null',
    run: 'test',
    signal: new AbortController().signal,
    log: quietLog(),
  });
  const mirror = { objects: join(folder.path, '.git/objects') } as Mirror;
  const origin = { url: folder.path, isPartial: false };
  const repository = await WorkRepository.open(join(folder.path, 'host.git'), origin, mirror, runner);
  const proven = (head: string) => findMergedInto(repository, head, base);

  const once = from(approved, `git merge ${older}`);
  expect(await proven(from(once, `git merge ${newer}`))).toEqual([once, approved]);
  const forged = from(once, 'echo x > extra.txt; git add extra.txt; git commit --amend --no-edit');
  expect(await proven(forged)).toEqual([]);
  expect(await proven(from(forged, `git merge ${newer}`))).toEqual([forged]);
  expect(await proven(from(approved, `git merge ${other}`))).toEqual([]);
  expect(await proven(from(approved, `git merge ${base} || git commit -am markers`))).toEqual([]);
  expect(await proven(approved)).toEqual([]);

  const rebased = from(approved, `git rebase ${newer}`);
  expect(await findMergedInto(repository, rebased, base, [other, approved])).toEqual([approved]);
  const amended = from(rebased, 'echo x > extra.txt; git add extra.txt; git commit --amend --no-edit');
  expect(await findMergedInto(repository, amended, base, [approved])).toEqual([]);
});
