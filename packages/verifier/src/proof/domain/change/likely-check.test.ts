import { expect, test } from 'vitest';
import { findLikelyCheck } from './likely-check.ts';

const RUNS = ['go test ./...', '(cd ui && yarn test)', './all.sh', 'PATH="$PWD/bin" python3 -m pytest'];

test.each([
  ['api/user_test.go', RUNS[0]],
  ['ui/src/user.test.tsx', RUNS[1]],
  ['tests/test_user.py', RUNS[3]],
  ['spec/user_spec.rb', RUNS[2]],
])('%s probably runs in %s', (path, expected) => {
  const checks = RUNS.map((run) => ({ run }));
  expect(findLikelyCheck(checks, [path])?.run).toBe(expected);
});
