import { expect, test } from 'vitest';
import { committerOf, isSamePerson } from './unsigned-commit.ts';

const ID = 'a'.repeat(40);
const COMMITTER = 'committer The Bot <bot@example.com> 1700000000 +0100\n';
const HEAD = `tree ${ID}\nparent ${ID}\nparent ${ID}\nauthor Zoë <zoe@example.com> 1 -0000\n${COMMITTER}`;
const BOT = { name: 'The Bot', email: 'bot@example.com' };

test('the committer comes from the headers, not from the message', () => {
  expect(committerOf(`${HEAD}\ncommitter Other <o@example.com> 1 +0000\n`)).toEqual(BOT);
});

test.each([
  ['nothing', ''],
  ['a tag', `object ${ID}\ntype commit\ntag v1\n\n${HEAD}\n`],
  ['a signed commit', `${HEAD}gpgsig x\n\nText`],
  ['a commit with two committers', `${HEAD}${COMMITTER}\nText`],
  ['a commit with NUL', `${HEAD}\nText\0`],
])('%s is no unsigned commit', (_name, text) => {
  expect(committerOf(text)).toBeUndefined();
});

test('a person stays the same when git has trimmed the name', () => {
  expect(isSamePerson(BOT, { name: '"The Bot."', email: 'Bot@example.com' })).toBe(true);
  expect(isSamePerson(BOT, { ...BOT, name: 'The Boss' })).toBe(false);
  expect(isSamePerson(BOT, { ...BOT, email: 'boss@example.com' })).toBe(false);
});
