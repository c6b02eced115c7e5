import { checksOf, TestRepository } from '@whoosh/workspace/testing';
import { expect, test } from 'vitest';
import { verifierOf, verifyChange } from './open-verifier.ts';

const ABS =
  'exports.abs = (n) => {\n  // Zero stays.\n  if (n < 0) {\n    return -n;\n  }\n  return n;\n};\n';

/** Returns the coverage of each check. All must pass. */
async function measure(
  checks: ReturnType<typeof checksOf>,
  files: Record<string, string>,
  measured: string[],
) {
  await using origin = await TestRepository.create({ checks }, files);
  const { outcomes } = await verifierOf(origin).run({
    commit: origin.main,
    checks,
    reason: 'checks',
    measured,
  });
  expect([...outcomes.values()].filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  return [...outcomes.values()].map(({ coverage }) => measured.map((path) => coverage?.[path]));
}

test('Node: children count, another collector keeps its numbers, and what it cannot see is not missed', async () => {
  const lines = [
    'NODE_OPTIONS= node --test',
    'node --test --experimental-test-coverage > out && grep "abs.js .* 4-5" out && ! grep hook out',
    'node child.js',
    `node --test; node -e 'require("child_process").execSync("kill -9 " + process.pid)'; true`,
    'node dist/all.js',
  ];
  const files = {
    'abs.js': ABS,
    'other.js': ABS.replace('abs', 'other'),
    'dist/all.js': '0',
    'abs.test.js': `require('node:test')('abs', () => require('./abs').abs(1));`,
    'child.js': `require('child_process').execFileSync(process.execPath, ['-e', 'require("./abs").abs(-1)'], { env: {} });`,
  };
  expect(await measure(checksOf(lines), files, ['abs.js', 'other.js'])).toEqual([
    [{ run: [1, 3, 6], missed: [4] }, 'unloaded'],
    [{ run: [1, 3, 6], missed: [4] }, 'unloaded'],
    [{ run: [1, 3, 4], missed: [6] }, 'unloaded'],
    [{ run: [1, 3, 6], missed: [], unseen: [4] }, 'unseen'],
    ['unseen', 'unseen'],
  ]);
});

test('Vitest: the lines are those of the TypeScript source, without its types', async () => {
  const files = {
    'abs.ts':
      '\uFEFFtype N = number;\r\n\r\nexport function abs(n: N): N {\r\n  if (n < 0)\r\n    n *= -1;\r\n  return n;\r\n}\r\n',
    'abs.test.ts': `import { abs } from './abs';\ntest('abs', () => void abs(1));`,
  };
  const line = `"${import.meta.dirname}/../../../node_modules/.bin/vitest" run --globals`;
  const lines = [line, `${line} --pool=threads`, `${line} --no-isolate`];
  expect(await measure(checksOf(lines), files, ['abs.ts'])).toEqual(
    lines.map(() => [{ run: [4, 6], missed: [5] }]),
  );
});

test('Python: the collector is brought, and survives a script that sets PYTHONPATH', async () => {
  const files = {
    'src/sign.py': 'def sign(n):\n    """Text."""\n    if n < 0:\n        return -1\n    return 1\n',
    'src/other.py': 'x = 1\n',
    'test.sh': 'PYTHONPATH=src python3 -B -Werror "$@"',
    'plain.py': 'import sign\nsign.sign(1)',
    'killed.py': 'import os, sign\nos.kill(os.getpid(), 9)',
  };
  const lines = [
    'test -z "$(sh test.sh plain.py 2>&1; git status --short --ignored)"',
    '! sh test.sh killed.py',
  ];
  expect(await measure(checksOf(lines), files, ['src/sign.py', 'src/other.py'])).toEqual([
    [{ run: [1, 3, 5], missed: [4] }, 'unloaded'],
    ['unseen', 'unloaded'],
  ]);
});

test('a named report counts only when the check has written it', async () => {
  const checks = checksOf(['./test.sh', './test.sh && cp lcov.info new.info']).map((check) =>
    Object.assign(check, { coverage: ['*.info'] }),
  );
  const files = {
    'a.rb': 'one\ntwo\n',
    'test.sh': '#!/bin/sh',
    'lcov.info': 'SF:a.rb\nDA:1,1\nDA:2,0\nend_of_record\n',
  };
  expect(await measure(checks, files, ['a.rb'])).toEqual([['unseen'], [{ run: [1], missed: [2] }]]);
});

test.each([
  ['fails', 'exit 1'],
  ['reaches its time limit', 'sleep 60'],
])('a check that %s only when it is measured passes, and is not flaky', async (_, action) => {
  const files = { 'abs.js': '', 'test.sh': `case $NODE_OPTIONS in *coverage*) ${action};; esac` };
  await using origin = await TestRepository.create({ checks: checksOf(['sh test.sh']) }, files);
  const reasons: string[] = [];
  const verifier = verifierOf(origin, {
    hasCoverage: true,
    timeoutMs: 3_000,
    onRun: ({ reason }) => reasons.push(reason),
  });
  const { checks } = await verifyChange(verifier, {
    base: origin.main,
    head: origin.commit({ 'abs.js': ABS }),
    proof: { title: 'Add abs' },
  });
  expect(reasons).toContain('repeat_failure');
  expect(checks.map(({ status, note }) => [status, note])).toEqual([['passed', undefined]]);
});
