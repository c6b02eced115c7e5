import { expect, test } from 'vitest';
import { isRequestTrigger, issueMarker, issueText } from './requested-issue.ts';

const issue = {
  id: 'a1',
  kind: 'work',
  title: 'Add a greeting',
  body: 'Please.',
  requester: { name: 'ada', isLogin: false },
} as const;

test.each([
  ['a task keeps its title', issue, 'Add a greeting'],
  ['a title has one line', { ...issue, title: ' Add\n a  greeting ' }, 'Add a greeting'],
  [
    'a brief gets the words that start a council',
    { ...issue, kind: 'brief', title: 'Shop' },
    'Design Brief: Shop',
  ],
  [
    'a brief with these words keeps its title',
    { ...issue, kind: 'brief', title: 'Shop (design brief)' },
    'Shop (design brief)',
  ],
] as const)('%s', (_, given, title) => expect(issueText(given).title).toBe(title));

test('the text names the person and ends with the marker', () => {
  const { body } = issueText({ ...issue, requester: { name: '`@ada`', isLogin: false } });
  expect(body).toBe(`Please.\n\n---\nOrdered by \`\` \`@ada\` \`\` in WHOOSH.\n\n${issueMarker('a1')}`);
  expect(issueText({ ...issue, requester: { name: 'ada', isLogin: true } }).body).toContain('by @ada in');
  expect(issueText({ ...issue, body: '' }).body).toMatch(/^---/);
});

const content = { kind: 'work', author: 'whoosh', ...issueText(issue) } as const;
const [theirs, accepted] = [
  { ...content, kind: 'brief', author: 'ada' },
  { ...issue, ...issueText(issue), command: 'brief' },
] as const;

test.each([
  ['the issue as it was requested', content, issue, true],
  ['an issue that nobody has requested', content, undefined, false],
  ['another kind of work', { ...content, kind: 'brief' }, issue, false],
  ['the issue of another author', { ...content, author: 'mallory' }, issue, false],
  ['another request', content, { ...issue, id: 'b2' }, false],
  ['an issue that a person has turned into a brief', theirs, accepted, true],
  ['that issue after an edit', { ...theirs, body: 'Other.' }, accepted, false],
  ['a text after the marker', { ...content, body: `${content.body}\nmore` }, issue, false],
] as const)('%s: a trigger is %4$s', (_, given, stored, expected) => {
  expect(isRequestTrigger(given, 'whoosh', stored)).toBe(expected);
});
