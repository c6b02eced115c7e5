/** Plans, reproductions, and the work that follows them, with real git and a real test runner. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { playRound } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const BUG = { title: 'Negative numbers keep their sign', body: 'They should not.', takes_reproduction: true };
const [BROKEN, FIXED] = ['exports.abs = (n) => n;\n', 'exports.abs = (n) => Math.abs(n);\n'];
const testOf = (line: string, name = 'minus') => ({
  [`test/${name}.test.js`]: `const assert = require('node:assert');\nconst lib = require('../lib.js');\nrequire('node:test')('${name}', () => {\n  ${line};\n});\n`,
});
const FILES = {
  '.whoosh.yaml': JSON.stringify({ checks: [`'${process.execPath}' --test`] }),
  'lib.js': BROKEN,
  ...testOf('assert.equal(lib.abs(1), 1)', 'one'),
};
const MINUS = testOf('assert.equal(lib.abs(-1), 1)');
const says = { outcome: 'done', summary: 'I have tried -1.' };
const asking = (asked: 'plan' | 'reproduction', since?: string): Partial<work.TaskWork> => ({
  request: { goal: 'answer', asks_for: asked, gesture: 'mention', by: 'dev', ...(since && { since }) },
});

test('a plan changes nothing, and the work names where it differs from it', async () => {
  await using gateway = await TestGateway.start({ ...BUG, ...asking('plan') });
  const written = { approach: 'Drop the sign.', files: ['lib.js', 'docs/', 'test'], questions: 'And zero?' };
  const first = await playRound(gateway, [
    { says: { outcome: 'answer', summary: 'No plan.' } },
    { files: { 'a.txt': 'a' }, says: { outcome: 'answer', summary: 'Planned.', plan: written } },
  ]);
  expect(first).toMatchObject({
    head: null,
    plan: { ...written, questions: ['And zero?'], test: '', is_too_large: false },
    notices: [expect.stringContaining('dropped')],
  });
  gateway.task = { ...gateway.task, attempt: 2, request: undefined, plan: first.plan };
  const second = await playRound(gateway, [{ files: { 'lib.js': FIXED, 'more.js': '', ...MINUS }, says }]);
  expect(second.prompts[0]).toContain('Drop the sign.');
  expect(second.plan_differences).toEqual({ unplanned: ['more.js'], unchanged: ['docs/'] });
});

test('a regression is reproduced without the fix of the agent, and its commit is found among 30', async () => {
  await using gateway = await TestGateway.start(
    { ...BUG, ...asking('reproduction', '1.4') },
    { ...FILES, 'lib.js': FIXED },
  );
  gateway.git('tag', 'v1.4', 'main');
  const commits = Array.from({ length: 30 }, (_, at) =>
    gateway.commit('main', { 'count.txt': `${at}`, ...(at === 11 && { 'lib.js': BROKEN }) }),
  );
  const { reproduction, head } = await playRound(gateway, [{ files: { ...MINUS, 'lib.js': FIXED }, says }]);
  expect(reproduction).toMatchObject({
    verdict: 'reproduced',
    commit: commits.at(-1),
    tests: [expect.stringContaining('minus')],
    failure: expect.stringContaining('-1 == 1'),
    note: expect.stringContaining('lib.js'),
    bisection: { first_bad: { commit: commits[11] }, tried: expect.toBeOneOf([5, 6]) },
  });
  expect([head, reproduction?.diff?.includes('Math.abs'), gateway.git('branch')]).toEqual([
    null,
    false,
    '* main',
  ]);
});

test('a test that uses a missing name, and then one that fails by chance, reproduce nothing', async () => {
  await using gateway = await TestGateway.start({ ...BUG, ...asking('reproduction') }, FILES);
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
  const everySecond = `const fs = require('fs'); fs.appendFileSync('${folder.path}/runs', 'x'); assert(fs.statSync('${folder.path}/runs').size % 2 === 0)`;
  const { reproduction, prompts } = await playRound(gateway, [
    { files: testOf('assert.equal(lib.absolute(-1), 1)'), says },
    { files: testOf(everySecond), says },
  ]);
  expect(prompts[1]).toContain('does not exist');
  expect(reproduction).toMatchObject({ verdict: 'unknown', note: expect.stringContaining('by chance') });
});

test('a task can end without a fix, but only with a test that passes', async () => {
  await using gateway = await TestGateway.start(BUG, FILES);
  const givesUp = { outcome: 'cannot_reproduce', summary: 'Which number?' };
  const result = await playRound(gateway, [
    { files: MINUS, says: givesUp },
    { files: testOf('assert.equal(lib.abs(0), 0)'), says: givesUp },
  ]);
  expect(result.prompts).toEqual([
    expect.stringContaining('cannot_reproduce'),
    expect.stringContaining('is reproduced'),
  ]);
  expect(result).toMatchObject({
    outcome: 'no_change',
    head: null,
    reproduction: { verdict: 'not_reproduced', runs: 5, diff: expect.stringContaining('abs(0)') },
  });
  expect(gateway.git('branch')).toBe('* main');
});

test.each([
  ['keeps', { 'lib.js': FIXED }, []],
  [
    'weakens',
    testOf('assert.equal(lib.abs(-1), -1)'),
    [expect.stringContaining('still fails with the change')],
  ],
])('a fix begins with the test of the reproduction, and %s it', async (_, files, weakened) => {
  await using gateway = await TestGateway.start(BUG, FILES);
  const commit = gateway.git('rev-parse', 'main');
  const diff = `${gateway.git('diff', commit, gateway.commit('earlier', MINUS))}\n`;
  gateway.task = {
    ...gateway.task,
    reproduction: { verdict: 'reproduced', commit, tests: ['minus'], runs: 5, diff },
  };
  const result = await playRound(gateway, [{ files, says }]);
  expect(result.files()).toContain('test/minus.test.js');
  expect(result.proof?.weakened.slice(0, 1)).toEqual(weakened);
});
