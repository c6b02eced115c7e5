import { type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { ownTestsPrompt } from './own-tests.ts';

const check = (run: string) => ({ name: run, run, isGuessed: true, reports: [] });
const PASSED: work.CheckResult = { name: 'make test', status: 'passed', exit_code: 0, output: '' };

test.each([
  ['uv run pytest -q', '"test": "jest"', 'as in `pytest FILE`, with'],
  ['npm test', '"test": "vitest run"', 'as in `vitest run FILE`, with'],
  ['make test', 'test:\n\t$(GO) test ./...', 'as in `go test ./PACKAGE -run NAME`, with'],
  ['./check', '', 'only the tests of your change.'],
])('the agent learns how to run single tests of %s', (run, script, text) => {
  expect(ownTestsPrompt([check(run)], { scripts: [script], last: undefined })).toEqual([
    expect.stringContaining(text),
  ]);
});

test('the agent learns the duration and the problems of the present checks, but no failure of another change', () => {
  const checks: work.CheckResult[] = [
    { ...PASSED, status: 'failed', new_failures: ['theirs'], known_failures: ['old'] },
    { ...PASSED, name: 'make e2e', status: 'could_not_run', cause: 'program', note: 'No `bison`.' },
    { ...PASSED, name: 'make former', status: 'failed_before' },
  ];
  const last = { checks, duration_ms: 185_000 };
  const text = ownTestsPrompt([check('make test'), check('make e2e')], { scripts: [], last }).join('\n');
  expect(text).toContain('the checks took 3 minutes in all');
  expect(text).toContain('make test: these tests fail: old\n');
  expect(text).toContain('make e2e: not checked, because a program or package is missing. No `bison`.');
  expect(text).not.toMatch(/theirs|former/);
});
