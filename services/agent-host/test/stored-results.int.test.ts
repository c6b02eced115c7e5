/** What a round gives to the verifier, and gets from it beside the verdict. */
import { existsSync, readFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { playRound } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const BUG = { title: 'A fee is wrong', body: 'It is 5.', labels: ['bug'], takes_times: true };
const says = { outcome: 'done', summary: 'Fixed.' };

const shellTests = (check: string) => ({
  '.whoosh.yaml': 'checks: [sh ci.sh]\n',
  'ci.sh': `${check}\nfor t in tests/*.sh; do sh "$t" || exit 1; done\n`,
  'tests/one.sh': 'true\n',
});
const lines = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []);

test('a passed check is not repeated for the same files, except in a retry', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
  await using gateway = await TestGateway.start(
    { ...BUG, labels: [] },
    shellTests(`echo >> ${folder.path}/runs`),
  );
  const play = async (branch: string, attempt: number) => {
    gateway.task = { ...gateway.task, branch, attempt };
    const { checks } = await playRound(gateway, [{ files: { 'a.md': 'a\n' }, says }]);
    return [
      lines(`${folder.path}/runs`).length,
      checks?.[0]?.status,
      checks?.[0]?.output.includes('did not run again'),
    ];
  };
  expect(await play('whoosh/a', 1)).toEqual([1, 'passed', false]);
  expect(await play('whoosh/b', 1)).toEqual([1, 'passed', true]);
  expect(await play('whoosh/c', 2)).toEqual([2, 'passed', false]);
});

test('the result has the time of the checks', async () => {
  await using gateway = await TestGateway.start(BUG, { ...shellTests(''), 'fee.sh': 'echo 0\n' });
  const files = { 'fee.sh': 'echo 5\n', 'tests/fee.sh': '[ "$(sh fee.sh)" = 5 ]\n' };
  const { proof, times } = await playRound(gateway, [{ files, says }]);
  expect(proof?.verdict).toBe('proven');
  expect(times?.checks_ms).toBeGreaterThan(0);
});
