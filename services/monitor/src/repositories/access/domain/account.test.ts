import { expect, test } from 'vitest';
import { type AccountFacts, classifyAccount } from './account.ts';

test.each<[Partial<AccountFacts>, string]>([
  [{ login: 'whoosh', acceptOwnUser: true }, 'bot'],
  [{ login: 'build-bot' }, 'bot'],
  [{ login: 'BuildBot' }, 'bot'],
  [{ login: 'talbot' }, 'person'],
  [{ login: 'helper', isTokenOnly: true }, 'bot'],
  [{ login: 'ada', isTokenOnly: true, acceptOwnUser: true }, 'person'],
  [{ login: 'ada', setting: 'bot', acceptOwnUser: true }, 'bot'],
  [{ login: 'whoosh', setting: 'person' }, 'person'],
  [{ login: undefined, setting: 'bot' }, 'person'],
])('the account %j counts as a %s', (facts, kind) => {
  const usual = { login: 'ada', setting: 'auto', acceptOwnUser: false, isTokenOnly: false } as const;
  expect(classifyAccount({ ...usual, ...facts }).kind).toBe(kind);
});
