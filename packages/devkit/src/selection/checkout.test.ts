import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findBaseOfCi, listChangedFiles } from './checkout.ts';

const HISTORY = `git init -q
  for n in 1 2 3 4 5 6; do touch $n; git add $n; git -c user.name=a -c user.email=a@example.com commit -q -m $n; done
  git update-ref refs/remotes/origin/main HEAD~1
  mkdir -p test/releases/surface/releases
  release() { touch test/releases/surface/releases/$1-$(git rev-parse --short=8 $2).json; }`;
const RELEASES = 'release 2027-01-02T1336 HEAD~4; release 2027-01-02T2040 HEAD~2';

function history(scene: string) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh ci '));
  const sh = (script: string) =>
    execFileSync('sh', ['-ec', script], {
      cwd: folder.path,
      env: { PATH: process.env['PATH'] },
      encoding: 'utf8',
    }).trim();
  sh(`${HISTORY}; ${scene}`);
  return { ...folder, sh };
}

test.each([
  ['the target of a pull request', RELEASES, 'main', '5'],
  ['the newest release', RELEASES, '', '4'],
  ['the newest release, when the target was not fetched', RELEASES, 'next', '4'],
  ['missing without a release', ':', '', undefined],
  ['missing when the release is the head', 'release 2027 HEAD', '', undefined],
  ['missing in a shallow clone', `${RELEASES}; git rev-parse HEAD >.git/shallow`, 'main', undefined],
  ['missing without a repository', `${RELEASES}; rm -rf .git`, '', undefined],
])('the base of CI is %s', (_name, scene, target, expected) => {
  using folder = history(scene);
  const base = findBaseOfCi(folder.path, { GITHUB_BASE_REF: target });
  expect(base && folder.sh(`git log -1 --format=%s ${base}`)).toBe(expected);
});

test('a change has both names of a moved file, and what is not committed', () => {
  using folder = history("git mv 1 one; echo edit >2; touch 'new ä'");
  expect(listChangedFiles(folder.path, 'HEAD~1').toSorted()).toEqual(['1', '2', '6', 'new ä', 'one']);
});
