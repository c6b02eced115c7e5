import { expect, test } from 'vitest';
import { listLikelyChecks, listSideChecks } from './likely-check.ts';

const RUNS = ['go test ./...', '(cd ui && yarn test)', './all.sh', 'PATH="$PWD/bin" python3 -m pytest'];
const CHECKS = RUNS.map((run) => ({ name: run, run, isGuessed: true, reports: [] }));

test.each([
  ['api/user_test.go', RUNS[0]],
  ['ui/src/user.test.tsx', RUNS[1]],
  ['tests/test_user.py', RUNS[3]],
  ['spec/user_spec.rb', RUNS[2]],
])('%s probably runs in %s', (path, expected) => {
  expect(listLikelyChecks(CHECKS, [{ path }])).toMatchObject([{ run: expected }]);
});

test.each([
  [[], [0]],
  [['README.md'], [0]],
  [['ui/src/user.tsx'], [1]],
  [
    ['api/user.go', 'tools/seed.py'],
    [0, 3],
  ],
])('the main suites for %j are %j', (paths, main) => {
  const files = paths.map((path) => ({ path }));
  expect(listSideChecks(CHECKS, files)).toEqual(CHECKS.filter((_, index) => !main.includes(index)));
});
