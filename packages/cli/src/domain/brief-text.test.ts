import type { briefs } from '@whoosh/contracts';
import { briefView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { briefText } from './brief-text.ts';

const proposed: briefs.ProposedPlan = {
  pull_request: 2,
  problems: [],
  summary: 'A shop.',
  on_merge: '**If you merge this pull request**, agents build it.',
  steps: [{ step: 2, title: 'Pay', depends_on: [1], criteria: ['C1'] }],
  criteria: [{ id: 'C1', text: 'It sells.', by_person: false }],
  assumptions: ['Prices are in euros.'],
  out_of_scope: [],
  open_questions: [],
  dissent: [],
  commands: '# C1\nsh sell.sh',
  rules_file: null,
};

test('a plan in review shows its steps, criteria, assumptions and commands', () => {
  expect(briefText({ ...briefView(), proposed }, { width: undefined })).toMatch(
    /A shop\.[^]*Pay \(after 1\)[^]*It sells\.[^]*in euros\.[^]*sh sell\.sh\n\nIf you merge/,
  );
});

test('an amendment in review shows only its changes', () => {
  const text = briefText(
    { ...briefView(), proposed: { ...proposed, changes: ['**New step** Pay'] } },
    { width: undefined },
  );
  expect(text).toContain('#2 changes:\n- New step Pay');
  expect(text).not.toContain('in euros');
});
