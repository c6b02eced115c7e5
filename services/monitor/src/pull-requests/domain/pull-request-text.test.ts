import { type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { folded, roundComment, type ResultText } from './pull-request-text.ts';

const RESULT: ResultText = {
  round: 1,
  outcome: 'done',
  agent: 'claude',
  title: null,
  summary: 'Retries twice, because the provider fails often.',
  notices: [],
  checks: [],
  head: 'a'.repeat(40),
  recognised: [],
  findings: [],
  answers: [],
};

test('a further round begins with its warnings, and answers each point', () => {
  const at = { author: 'dev', created_at: '' };
  const feedback: work.Feedback[] = [
    { number: 1, kind: 'line_comment', body: 'Rename.', path: 'a.ts', line: 3, ...at },
    { number: 2, kind: 'comment', body: '@whoosh document it', path: null, line: null, ...at },
  ];
  const answers = [
    { feedback: 1, answer: 'fixed' as const, text: 'Renamed.' },
    { feedback: 2, answer: 'declined' as const, text: 'It is documented.' },
  ];
  const body = roundComment({ ...RESULT, answers, notices: ['Deleted a test.'] }, feedback, ['Too large.']);
  expect(body).toMatch(/^- ⚠️ Too large\.\n- ⚠️ Deleted a test\.\n\nRetries twice/);
  // The answer to a comment on a line goes into its thread.
  expect(body).not.toContain('Renamed.');
  expect(body).toMatch(/- \*\*Not changed\*\* “@\u200bwhoosh document it”: It is documented\./);
});

test('long paragraphs and long lists fold, so that what follows them stays on the first screen', () => {
  const more = (text: string) => folded(text).split('<summary>More</summary>\n\n')[1];
  expect(more(`${'word '.repeat(200)}\n\nlast`)).toMatch(/^last/);
  expect(more(Array.from({ length: 20 }, (_, index) => `- ${index}`).join('\n'))).toMatch(/^- 9\n/);
  expect(more('one\n\ntwo\n\n- three')).toBeUndefined();
});
