/** A later round that changes only documents. */
import { expect, test } from 'vitest';
import { feedback, record } from './earlier-work.ts';
import { playRound } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const FILES = {
  '.whoosh.yaml': 'checks: [sh ci.sh]\n',
  'ci.sh': 'for t in tests/*.sh; do sh "$t" || exit 1; done\n',
  'abs.sh': 'echo "$1"\n',
  'tests/one.sh': '[ "$(sh abs.sh 1)" = 1 ]\n',
  'project.toml': 'readme = "README.md"\n',
};
const FIX = { 'abs.sh': 'echo "${1#-}"\n', 'tests/minus.sh': '[ "$(sh abs.sh -1)" = 1 ]\n' };
const says = {
  outcome: 'done',
  summary: 'Done.',
  answers: [{ feedback: 1, answer: 'fixed', text: 'Done.' }],
};

test.each<[string, boolean, Record<string, string>, Record<string, string>, Record<string, string>?]>([
  ['documents that nothing reads', true, {}, { 'README.md': 'Signs.\n', 'docs/use.md': 'Use.\n' }],
  [
    'a document that a test names',
    false,
    { 'tests/doc.sh': '! grep -s Wrong README.md\n' },
    { 'README.md': 'Signs.\n' },
  ],
  [
    'a document that a pattern matches',
    false,
    { 'tests/doc.sh': '! grep -s Wrong *.md\n' },
    { 'NEWS.md': 'Signs.\n' },
  ],
  [
    'a document in a folder that a test names',
    false,
    { 'tests/doc.sh': '! grep -rs Wrong docs\n' },
    { 'docs/use.md': 'Use.\n' },
  ],
  ['a document and code', false, {}, { 'README.md': 'Signs.\n', 'other.sh': 'true\n' }],
  ['a document on a newer base', false, {}, { 'README.md': 'Signs.\n' }, { 'other.sh': 'true\n' }],
])('after a change of %s, it is %s that the results are kept', async (_, isKept, base, files, pushed) => {
  await using gateway = await TestGateway.start(
    { title: 'Fix the sign', body: 'It is wrong.', labels: ['bug'], takes_base: true },
    { ...FILES, ...base },
  );
  const first = await playRound(gateway, [{ files: FIX, says: { ...says, answers: [] } }]);
  const checks = first.checks.map((check) => ({ ...check, output: 'Of the first round.' }));
  const rounds = [record(1, { head: first.head, checks, proof: first.proof, base: first.base })];
  gateway.task = { ...gateway.task, rounds, feedback: [feedback(1, 'Describe it.')] };
  if (pushed) gateway.commit('main', pushed);
  const second = await playRound(gateway, [{ files, says }], { round: 2 });
  expect(second).toMatchObject({
    outcome: 'done',
    checks: [{ status: 'passed' }],
    proof: { verdict: 'proven' },
  });
  expect(second.head).not.toBe(first.head);
  const isSaid = second.notices.some((notice) => notice.includes('these results are kept'));
  expect([second.checks[0]?.output === 'Of the first round.', isSaid]).toEqual([isKept, isKept]);
});
