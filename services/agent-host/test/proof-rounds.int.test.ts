/** What a round does with the proof, and with screenshots. */
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { feedback, record } from './earlier-work.ts';
import { playRound } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const BUG = { title: 'Negative numbers keep their sign', body: 'They should not.', labels: ['bug'] };
const FILES = {
  '.whoosh.yaml': 'checks: [sh ci.sh]\n',
  'ci.sh': 'for t in tests/*.sh; do sh "$t" || exit 1; done\n',
  'abs.sh': 'echo "$1"\n',
  'tests/one.sh': '[ "$(sh abs.sh 1)" = 1 ]\n',
};
const FIX = { 'abs.sh': 'echo "${1#-}"\n' };
const TEST = { 'tests/minus.sh': '[ "$(sh abs.sh -1)" = 1 ]\n' };
const says = { outcome: 'done', summary: 'All tests pass.', kind: 'refactoring' };

test('a bug fix without proof gets a turn that says what the host has found', async () => {
  await using gateway = await TestGateway.start(BUG, FILES);
  const { proof, prompts } = await playRound(gateway, [
    { files: FIX, says },
    { files: TEST, says },
  ]);
  expect(prompts).toEqual([
    expect.stringContaining('# Proof'),
    expect.stringContaining('no new or changed test'),
  ]);
  expect(proof).toMatchObject({
    verdict: 'proven',
    kind: 'fix',
    is_kind_claimed: false,
    tests: ['tests/minus.sh'],
  });
});

test('a failed test of the change goes back to the agent before any suite', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-suites-`);
  const testOf = (name: string, body: string) => `require('node:test')('${name}', () => {\n  ${body};\n});\n`;
  await using gateway = await TestGateway.start(BUG, {
    '.whoosh.yaml': JSON.stringify({ checks: [`${JSON.stringify(process.execPath)} --test`] }),
    'abs.js': 'module.exports = (n) => n;\n',
    'other.test.js': testOf('counts', `require('fs').appendFileSync('${folder.path}/suites', 'x')`),
  });
  const own = testOf('negates', `require('assert').equal(require('./abs.js')(-1), 1)`);
  const { proof, prompts } = await playRound(gateway, [
    { files: { 'abs.js': 'module.exports = (n) => 2 * n;\n', 'abs.test.js': own }, says },
    { files: { 'abs.js': 'module.exports = Math.abs;\n' }, says },
  ]);
  expect(prompts.slice(1)).toEqual([expect.stringContaining('have not run yet: `negates`')]);
  expect([proof?.verdict, await readFile(`${folder.path}/suites`, 'utf8')]).toEqual(['proven', 'x']);
});

test('without its database, a fix gets no turn for checks or proof', async () => {
  await using gateway = await TestGateway.start(BUG, {
    ...FILES,
    'tests/a.sh': 'echo "psql: Connection refused"; false',
  });
  expect(await playRound(gateway, [{ files: { ...FIX, ...TEST }, says }])).toMatchObject({
    checks: [{ status: 'could_not_run', cause: 'service' }],
    proof: { cause: 'not_checked' },
    prompts: { length: 1 },
  });
});

test('a fix in a project without a guessed check names the project, and gets no turn', async () => {
  await using gateway = await TestGateway.start(BUG, {
    'web/Makefile': 'test:\n\ttrue\n',
    'api/Gemfile': '',
  });
  expect(await playRound(gateway, [{ files: { 'api/abs.rb': '1\n' }, says }])).toMatchObject({
    checks: [{ status: 'passed' }, { name: 'api', cause: 'uncovered' }],
    prompts: { length: 1 },
  });
});

test('a turn that changes nothing is not asked to repair the same check again', async () => {
  await using gateway = await TestGateway.start({ title: 'Tidy', body: '' }, FILES);
  const { checks, prompts } = await playRound(gateway, [
    { files: { 'abs.sh': '' }, says },
    { says },
    { says },
  ]);
  expect([checks[0]?.status, prompts.length]).toEqual(['failed', 2]);
});

test('it gets only one, also over several rounds, and a later round describes the whole change', async () => {
  await using gateway = await TestGateway.start(BUG, FILES);
  const first = await playRound(gateway, [
    { files: FIX, says },
    { says: { ...says, description: 'Early.' } },
  ]);
  expect(first).toMatchObject({ outcome: 'done', proof: { verdict: 'no_test' }, prompts: { length: 2 } });
  expect(first.description).toBeUndefined();
  gateway.task = {
    ...gateway.task,
    rounds: [record(1, { head: first.head, proof: first.proof })],
    feedback: [feedback(1, 'Why?')],
  };
  const answers = [{ feedback: 1, answer: 'declined', text: 'Because.' }];
  const second = await playRound(gateway, [{ says: { ...says, answers, description: 'All of it.' } }], {
    round: 2,
  });
  expect(second).toMatchObject({ head: first.head, proof: first.proof, description: 'All of it.' });
  expect(second.prompts).toEqual([expect.stringContaining('Add "description"')]);
});

test('a fix is submitted although the agent gives no result in that turn', async () => {
  await using gateway = await TestGateway.start(BUG, FILES);
  expect(await playRound(gateway, [{ files: FIX, says }, { says: 'Hm.' }, { says: 'Hm.' }])).toMatchObject({
    outcome: 'done',
    proof: { verdict: 'no_test' },
    notices: [expect.stringContaining('The agent was asked for a test, and its turn has failed')],
  });
});

test('a change of unknown kind gets no further turn', async () => {
  await using gateway = await TestGateway.start({ ...BUG, labels: [] }, FILES);
  const { proof, prompts } = await playRound(gateway, [{ files: FIX, says: { ...says, kind: 'magic' } }]);
  expect([proof?.verdict, proof?.kind, prompts.length]).toEqual(['no_test', 'other', 1]);
});

test('after a merge of the base, the proof is about the merged commit', async () => {
  await using gateway = await TestGateway.start({ ...BUG, labels: [] }, FILES);
  const head = gateway.commit(gateway.task.branch, { ...FIX, ...TEST, other: '1' });
  const proof = {
    verdict: 'proven' as const,
    kind: 'other' as const,
    is_kind_claimed: false,
    tests: ['tests/minus.sh'],
    weakened: [],
  };
  gateway.task = { ...gateway.task, rounds: [record(1, { head, proof })] };
  gateway.commit('main', FIX);
  const result = await playRound(gateway, [{ says }], { round: 2 });
  expect(result.head).not.toBe(head);
  expect(result.proof).toMatchObject({ verdict: 'passes_without', tests: [] });
});

test('the first tests of a repository run on the base with their runner', async () => {
  await using gateway = await TestGateway.start(BUG, { 'abs.js': 'module.exports = (n) => n;\n' });
  const files = {
    'abs.js': 'module.exports = Math.abs;\n',
    'package.json': '{"scripts":{"test":"node --test"}}',
    'abs.test.js':
      "require('node:test')('negates', () => require('node:assert').equal(require('./abs')(-1), 1));\n",
  };
  expect((await playRound(gateway, [{ files, says }])).proof).toMatchObject({
    verdict: 'proven',
    tests: ['negates'],
  });
});

test('a monitor of the version before gets no proof, and the removed tests as notices', async () => {
  await using gateway = await TestGateway.start({ ...BUG, labels: undefined }, { 'tests/one.sh': 'true\n' });
  const { proof, notices } = await playRound(gateway, ['rm tests/one.sh']);
  expect([proof, notices]).toEqual([undefined, ['The test file tests/one.sh was deleted.']]);
});

test('screenshots are uploaded, and each file that is left out is named', async () => {
  await using gateway = await TestGateway.start({ ...BUG, labels: [] });
  const { screenshots, notices, files, prompts } = await playRound(gateway, [
    `echo 1 > a; cd "$TMPDIR/screenshots"; ln -s "$OLDPWD/a" 0-link.png; mkfifo 0-pipe.png; echo text > 0-text.png
head -c 3000000 /dev/zero > 0-large.png; echo PNG 1 > 1-copy.png; for n in $(seq 11); do echo PNG $n > $n.png; done`,
  ]);
  expect(prompts[0]).toMatch(/save screenshots in the folder `\/.*\/tmp\/screenshots`/);
  expect(screenshots?.map(({ name }) => name).slice(1)).toEqual(
    [2, 3, 4, 5, 6, 7, 8, 9, 10].map((n) => `${n}.png`),
  );
  expect(notices).toEqual([
    'Left out of the screenshots: `0-large.png`. It is larger than 2 MiB.',
    'Left out of the screenshots: `0-link.png`, `0-pipe.png`. It is no regular file.',
    'Left out of the screenshots: `0-text.png`. It is no PNG, JPEG, GIF or WebP image.',
    'Left out of the screenshots: `11.png`. A pull request shows at most 10.',
  ]);
  expect(files()).toEqual(['a']);
});
