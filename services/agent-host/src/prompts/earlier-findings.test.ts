import { expect, test } from 'vitest';
import { sortFindings } from './earlier-findings.ts';

const FILES: Record<string, string[]> = { old: ['pay(a)', '}', 'x'], head: ['new', 'pay(a)', '}', '}'] };
const OLD = {
  commit: 'old',
  path: 'a.ts',
  line: 1,
  blocking: true,
  text: 'This pays twice on a retry.',
  is_resolved: false,
};

test.each([
  ['other words on the same code, which has moved', { line: 2, text: 'Double charge.' }, {}, 'standing'],
  [
    'nearly the same words on other code',
    { line: 1, text: 'This still pays twice on a retry!' },
    {},
    'standing',
  ],
  ['what a person has resolved', { line: 2, text: 'Double charge.' }, { is_resolved: true }, 'resolved'],
  ['another defect', { line: 1, text: 'No timeout.' }, {}, 'fresh'],
  ['the same defect in another file', { path: 'b.ts' }, {}, 'fresh'],
  ['a line that the file has twice', { line: 4, text: 'No timeout.' }, { line: 2 }, 'fresh'],
  ['a remark that has become blocking', {}, { blocking: false }, 'fresh'],
])('a finding with %s', (_, now, then, group) => {
  const finding = { ...OLD, ...now };
  expect(sortFindings([finding], [{ ...OLD, ...then }], 'head', (commit) => FILES[commit]!)).toHaveProperty(
    group,
    [finding],
  );
});
