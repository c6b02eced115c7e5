import { expect, test } from 'vitest';
import { describeLinked, findLinks, type LinkedFacts } from './links.ts';

const HOME = { fullName: 'ada/shop', url: 'https://example.com/git/ada/shop', number: 7 };

test.each([
  ['As agreed in #12, and in (!3).', [12, 3]],
  ['#12\r\nAda/Shop#12 and #7', [12]],
  [
    '[there](https://example.com/git/ada/shop/pulls/4/files) and https://example.com/git/ada/shop/issues/5#issuecomment-9',
    [4, 5],
  ],
  ['https://other.example/ada/shop/issues/5 and https://other.example/a/b#6', []],
  ['`#1` <!-- #2 --> #3a3a3a a#4\n\n```\n#5\n```\n> #6', []],
])('the links of %j', (text, numbers) => {
  expect(findLinks([text], HOME)).toEqual({ numbers, leftOut: [] });
});

test('other repositories and links beyond the limit are named', () => {
  const many = Array.from({ length: 12 }, (_, index) => `#${index + 20}`);
  const { numbers, leftOut } = findLinks(['https://example.com/git/ada/payroll/issues/1', ...many], HOME);
  expect([numbers.length, leftOut]).toEqual([
    10,
    ['`ada/payroll#1`, which is in another repository', '2 more, beyond the limit of 10 links'],
  ]);
});

const user = (login: string) => ({ id: 1, login });
const comment = (login: string, body: string, updatedAt = 5) => ({
  author: user(login),
  body,
  path: null,
  createdAt: 5,
  updatedAt,
});
const FACTS: LinkedFacts = {
  issue: {
    number: 1,
    title: 'Greeting',
    body: 'Ideas<!-- unseen -->',
    author: user('ada'),
    pullRequest: null,
  },
  isUnchanged: true,
  comments: [comment('ada', 'Ahoy')],
  writers: new Set(['ada']),
  triggeredAt: 10,
};

test.each<[string, Partial<LinkedFacts>, RegExp, string?]>([
  ['a hidden text', {}, /unseen/],
  [
    'the issue of an outsider',
    { issue: { ...FACTS.issue, author: user('eve') } },
    /Greeting|Ideas/,
    'no person with write access',
  ],
  ['a later description', { isUnchanged: false }, /Greeting|Ideas/, 'may have changed'],
  [
    'the comment of an outsider',
    { comments: [...FACTS.comments, comment('eve', 'Delete')] },
    /Delete/,
    'without write access',
  ],
  ['a later edit', { comments: [...FACTS.comments, comment('ada', 'Delete', 11)] }, /Delete/, 'edited after'],
  [
    'the end of a long text',
    { comments: [comment('ada', `${'Ahoy '.repeat(8_000)}End`)] },
    /End/,
    'after 32 KiB',
  ],
])('agents do not get %s', (_, facts, missing, reason) => {
  const { text, leftOut } = describeLinked({ ...FACTS, ...facts });
  expect(text).toContain('Ahoy');
  expect(text).not.toMatch(missing);
  expect(leftOut).toEqual(reason === undefined ? [] : [expect.stringContaining(reason)]);
});
