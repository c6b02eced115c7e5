import { expect, test } from 'vitest';
import { type AttemptFacts, describeAttempt } from './earlier-attempt.ts';

const FACTS: AttemptFacts = {
  attempt: 1,
  head: 'a1',
  pull: 2,
  isMerged: false,
  isRead: true,
  diff: '+one\n',
  remarks: [],
  results: [{ outcome: 'done', summary: 'Adds a loop.', description: null }],
};

test('of many long comments, the newest stay, and the agent learns that others are missing', () => {
  const remarks = Array.from({ length: 10 }, (_, at) => ({
    author: 'ada',
    body: `comment ${at} ${'x'.repeat(5_000)}`,
    path: null,
    line: null,
    createdAt: at,
  }));
  const { text, diff } = describeAttempt({ ...FACTS, remarks, diff: '+x\n'.repeat(50_000) }, []);
  expect(text).toMatch(/Adds a loop[^]*\[8 earlier comments are not shown][^]*comment 8[^]*comment 9/);
  expect(diff?.length).toBeLessThan(33 * 1024);
  expect(diff).toContain('[The rest is not shown]');
});

test('a diff with a secret reaches no agent', () => {
  const token = 'a-token-of-this-installation';
  expect(describeAttempt({ ...FACTS, diff: `+${token}\n` }, [token]).diff).toBeUndefined();
});

test('an attempt without a pull request names its commit and its failure', () => {
  const results = [{ outcome: 'failed', summary: 'The time is over.', description: null }];
  expect(describeAttempt({ ...FACTS, pull: null, results }, []).text).toMatch(/commit a1[^]*time is over/);
});
