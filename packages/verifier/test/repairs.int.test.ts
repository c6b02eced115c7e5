import assert from 'node:assert';
import { type planChoices } from '@whoosh/contracts';
import { causeOf } from '@whoosh/contracts/check-verdicts';
import { type RunRecord } from '@whoosh/contracts/verification';
import { readCommitRules } from '@whoosh/workspace';
import { TestRepository } from '@whoosh/workspace/testing';
import { expect, onTestFinished, test } from 'vitest';
import { Pipeline } from '../src/pipeline/pipeline.ts';
import { type PlanRequest } from '../src/repair/repaired-plan.ts';
import { ATTEMPTS_MAX } from '../src/repair/search.ts';

type Files = Record<string, string>;
const [CHANGE, BASE, ATTEMPT] = ['checks', 'unexplained_failure', 'plan_choice'];
const tap = (...lines: string[]) => ({
  'suite.sh': `set -e; test -d data; echo 'TAP version 13\n${lines.join('\n')}\n1..${lines.length}'`,
});

async function open(lines: readonly string[], files: Files = {}, released?: planChoices.PlanChoice) {
  const steps = [...lines, 'make test'].map((run) => ({ run }));
  const origin = await TestRepository.create(
    {},
    {
      '.gitea/workflows/ci.yml': JSON.stringify({
        on: 'push',
        jobs: { test: { 'runs-on': 'ubuntu-latest', steps } },
      }),
      Makefile: 'test:\n\tsh suite.sh\n',
      ...tap('ok 1 - adds'),
      ...files,
    },
  );
  onTestFinished(() => origin[Symbol.asyncDispose]());
  let stored: planChoices.StoredChoice | null = released
    ? { digest: '', choice: released, only_for: null }
    : null;
  const ran: RunRecord[] = [];
  const verify = async (changed: Files = {}, request: PlanRequest = {}) => {
    const [options, runs] = [origin.options(), new Array<string>()];
    const rules = await readCommitRules(options.repository, origin.main);
    assert(typeof rules !== 'string');
    await using pipeline = new Pipeline({
      ...options,
      rules,
      isTrusted: true,
      findDefaultCommit: () => origin.main,
      choices: {
        isIsolated: true,
        read: () => Promise.resolve(stored),
        write: (record) => Promise.resolve((stored = record)),
      },
      onRun(run) {
        runs.push(run.reason);
        ran.push(run);
      },
    });
    await pipeline.plan(request);
    const { checks } = await (
      await pipeline.open({ base: origin.main, head: origin.commit(changed) })
    ).finish();
    return {
      runs,
      results: checks.map((check) => causeOf(check) ?? check.status),
      repairs: checks[0]?.repairs,
    };
  };
  const first = await readCommitRules(origin.options().repository, origin.main);
  assert(typeof first !== 'string');
  return {
    verify,
    ran,
    setup: first.planWith(true).setup?.run ?? '',
    push: (changed: Files = {}) => (origin.main = origin.commit(changed)),
  };
}

test('left-out tests wait for CI only when their workflow runs for the change', async () => {
  const pages = {
    on: { pull_request: { paths: ['*.html'] } },
    jobs: { pages: { 'runs-on': 'ubuntu-latest', steps: [{ run: 'npx playwright test' }] } },
  };
  const { verify } = await open(['mkdir data'], { '.gitea/workflows/pages.yml': JSON.stringify(pages) });
  expect((await verify({ 'cart.sh': 'true' })).results).toEqual(['passed']);
  expect((await verify({ 'cart.html': '' })).results).toEqual(['passed', 'left_out']);
});

test('a plan that works costs no run on the base, and a step that the change breaks is not repaired', async () => {
  const { verify } = await open(['mkdir data', 'sh seed.sh'], { 'seed.sh': 'true' });
  expect(await verify()).toEqual({ runs: [CHANGE], results: ['passed'] });
  expect(await verify({ 'seed.sh': 'false' })).toEqual({
    runs: [CHANGE, BASE],
    results: ['failed', 'passed'],
  });
});

test.each([
  ['the main suite is repaired without a run of the others', 'unit', true],
  ['a further check gets no repair', 'old', false],
])('%s', async (_, broken, isTried) => {
  const scripts = { 'test:unit': 'node --test', 'test:old': 'node --test --conditions=old', lint: 'true' };
  const { verify, ran } = await open(['npm run lint', 'npm run test:unit', 'npm run test:old'], {
    'package.json': JSON.stringify({
      scripts: { ...scripts, [`test:${broken}`]: 'absent-one && node --test' },
    }),
    'a.test.js': `require('node:test')('adds', () => {});`,
    'suite.sh': 'true',
  });
  await verify({ 'a.js': '' });
  const attempts = ran.filter(({ reason }) => reason === ATTEMPT).map(({ checks }) => checks);
  expect(attempts.length > 0).toBe(isTried);
  expect(attempts.flat().filter((name) => /lint|old|make/.test(name))).toEqual([]);
});

test('two lines whose programs are missing are dropped once, also for later commits', async () => {
  const { verify, push } = await open(['absent-one', 'absent-two', 'mkdir data']);
  const repaired = { results: ['passed'], repairs: ['without `absent-one`', 'without `absent-two`'] };
  expect(await verify()).toEqual({ ...repaired, runs: [CHANGE, BASE, ATTEMPT, ATTEMPT, CHANGE] });
  push();
  expect(await verify()).toEqual({ ...repaired, runs: [CHANGE] });
});

test('a download that the proxy refuses is dropped once, also for later commits', async () => {
  const refused = { 'get.sh': 'echo "curl: (56) CONNECT tunnel failed, response 403"; false' };
  const { verify, push } = await open(['sh get.sh', 'mkdir data'], refused);
  await verify();
  push();
  expect(await verify()).toEqual({ results: ['passed'], repairs: ['without `sh get.sh`'], runs: [CHANGE] });
});

test('a line that the code of the base breaks runs for its fix, and again once the base is mended', async () => {
  const { verify, push, setup } = await open(['sh seed.sh', 'mkdir data'], { 'seed.sh': 'false' });
  const repaired = { results: ['passed'], repairs: ['without `sh seed.sh`'] };
  expect(await verify()).toMatchObject(repaired);
  expect(await verify()).toEqual({ ...repaired, runs: [CHANGE] });
  push();
  expect(await verify()).toEqual({ ...repaired, runs: [ATTEMPT, CHANGE] });
  expect((await verify({}, { failing: { check: setup } })).results).toEqual(['preparation']);
  push({ 'seed.sh': 'true' });
  expect(await verify({ 'seed.sh': 'false' })).toMatchObject({
    results: ['failed', 'failed'],
    repairs: undefined,
  });
});

test('a repair without passing tests does not count, and the attempts are limited and not repeated', async () => {
  const { verify } = await open(Array.from({ length: ATTEMPTS_MAX + 1 }, (_, index) => `absent-${index}`));
  const attempts = Array.from({ length: ATTEMPTS_MAX }, () => ATTEMPT);
  expect(await verify()).toEqual({ runs: [CHANGE, BASE, ...attempts], results: ['program'] });
  expect((await verify()).runs).toEqual([CHANGE, BASE]);
});

test.each([
  ["{ skip: !existsSync('seed') }", ['passed', 'left_out']],
  ['{ skip: true }', ['passed']],
])('after a repair, a test with %s gives %j', async (mark, results) => {
  const files = {
    ...tap('ok 1 - adds', 'ok 2 - reads # SKIP'),
    'a.test.js': `test('reads', ${mark}, () => {});`,
  };
  const { verify } = await open(['absent-one', 'mkdir data'], files);
  expect([(await verify()).results, (await verify()).results]).toEqual([results, results]);
});

test.each([
  [
    'keeps its detected steps while those of CI fail',
    '! test -d data',
    ['the detected steps instead of the steps of CI'],
  ],
  ['gets the steps of CI when they pass', 'true', undefined],
])('a repository with a released choice %s', async (_, suite, repairs) => {
  const { verify } = await open(
    ['mkdir data'],
    { 'suite.sh': suite },
    { uses: 'guess', reason: 'guess_passes' },
  );
  expect(await verify()).toMatchObject({ results: ['passed'], repairs });
  expect(await verify()).toEqual({ runs: [CHANGE], results: ['passed'], repairs });
});
