import { type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { findCode } from './find-code.ts';
import { checkDetails } from './checks-text.ts';
import { checkGroups } from './rows/index.ts';
import { CELL } from './inline-text.ts';

const FAILED: work.CheckResult = { name: 'test', status: 'failed', exit_code: 1, output: 'wrong sum' };
const text = (...checks: Partial<work.CheckResult>[]) => {
  const all = checks.map((check) => ({ ...FAILED, ...check }));
  return [...checkGroups(all, CELL), checkDetails(all)].join('\n\n');
};

test.each<[Partial<work.CheckResult>, string[]]>([
  [
    { status: 'could_not_run', note: 'A program is missing.' },
    ['**Not checked:** `test`', 'is missing.', 'wrong sum'],
  ],
  [{ status: 'failed_before', known_failures: ['reads rows'] }, ['reads rows']],
  [{ status: 'failed_before', base_output: 'on main' }, ['wrong sum', 'on main']],
  [{ status: 'passed', has_no_tests: true }, ['no test has run']],
])('the result %j is neither passed nor failed, and shows %j', (check, parts) => {
  for (const part of parts) expect(text(check)).toContain(part);
  expect(text(check)).not.toMatch(/Passed|Failed/);
});

test('a failure behind the exit code 0 is called a failure before the base is named', () => {
  expect(text({ exit_code: 0, note: 'It passes on the base commit.' })).toContain(
    '`test` has failed despite its exit code 0. It passes on the base commit.',
  );
});

test('a pass on other files than those of the commit says so, once', () => {
  const passed = { status: 'passed', note: '`setup` has changed `a.js`.' } as const;
  expect(text(passed, { ...passed, name: 'lint' }).trim()).toBe(
    '**Passed:** `test`, `lint`\n\n**But:** `setup` has changed `a.js`',
  );
});

test('an output stays in its block, and mentions and closes nothing', () => {
  const output = 'a\r```\r</details>\n`````\n~~~\n@dev closes #3 <!-- checks -->\n\nlast';
  const lines = text({ output, new_failures: ['```', 'fixes #4'], note: '@dev [a](b)' }).split('\n');
  const { isCode, missingEnd } = findCode(lines);
  expect(missingEnd).toBeUndefined();
  expect([isCode[lines.indexOf('last')], isCode.at(-1)]).toEqual([true, false]);
  expect(lines.filter((_, index) => index > 0 && !isCode[index]).join('\n')).not.toMatch(
    /@dev|#\d|<!--| \[a\]/,
  );
  expect(lines).toContain('@dev closes  #3 <!--  checks -->');
});

test('many long outputs are left out with their number', () => {
  const body = text(
    ...Array.from({ length: 100 }, (_, index) => ({ name: `c${index}`, output: 'x'.repeat(4_000) })),
  );
  expect(body.length).toBeLessThan(35_000);
  expect(body).toMatch(/`c4` and 95 more[^]*The output of 93 more checks/);
});
