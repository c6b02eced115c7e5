import { acceptance } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { readFindings } from './report.ts';

const CRITERIA = ['C1', 'C2', 'C3'].map((id) => ({ id, text: 'It works.', by_person: false }));
const message = (answer: object): string => `Done.\n\n\`\`\`json\n${JSON.stringify(answer)}\n\`\`\``;
const entry = (criterion: string, verdict: string, evidence = 'I ran it.') => ({
  criterion,
  verdict,
  evidence,
});

test('a failure outweighs a pass, and a criterion without an entry or without evidence is not tried', () => {
  const criteria = [entry('C1', 'met'), entry('c1', 'not_met'), entry('C2', 'met', ' '), entry('C9', 'met')];

  const verdicts = readFindings(message({ criteria }), CRITERIA)?.criteria.map(({ verdict }) => verdict);

  expect(verdicts).toEqual(['not_met', 'not_tried', 'not_tried']);
});

test.each([
  ['the result of an executor', { outcome: 'done', summary: 'Works.' }],
  ['a report without a try', { criteria: [entry('C1', 'not_tried')], gaps: [] }],
  ['an unknown verdict', { criteria: [entry('C1', 'met'), entry('C2', 'partly')] }],
  ['a gap without a title', { criteria: [entry('C1', 'met')], gaps: ['export is missing'] }],
])('%s is no report', (_name, answer) => {
  expect(readFindings(message(answer), CRITERIA)).toBeUndefined();
});

test('a plan without criteria needs only the empty list', () => {
  expect(readFindings(message({ criteria: [] }), [])).toMatchObject({ criteria: [], gaps: [] });
});

test('long and many gaps fit the contract, and a notice names those that are left out', () => {
  const gap = { title: '😀'.repeat(200), description: 'a\0'.repeat(20_000), criteria: ['C2', 'C9'] };
  const gaps = [...Array.from({ length: acceptance.GAPS_MAX }, () => gap), { title: 'One more' }];

  const findings = readFindings(
    message({ criteria: [entry('C1', 'met', 'x'.repeat(9_000))], gaps }),
    CRITERIA,
  );

  const report = acceptance.TrialReport.parse({ ...findings, commit: 'a'.repeat(40) });
  expect(report.gaps[0]?.criteria).toEqual(['C2']);
  expect(findings?.notices).toEqual([expect.stringContaining('One more')]);
});
