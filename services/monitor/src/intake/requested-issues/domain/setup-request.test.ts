import { expect, test } from 'vitest';
import { asksForSetup } from '../../../conversation/domain/commands.ts';
import { type EarlierSetup, type SetupFacts, whyNoSetup } from './setup-request.ts';

const FACTS: SetupFacts = {
  fullName: 'acme/shop',
  obstacle: undefined,
  isSetUp: false,
  isIsolated: true,
  budgets: [{ scope: 'total', spent_usd: 9, limit_usd: null }],
};
const PULL = { number: 8, url: '' };

test.each<[Partial<SetupFacts>, string, string]>([
  [{ obstacle: 'It is archived.' }, 'refused', 'archived'],
  [{ isSetUp: true }, 'set_up', 'set up already'],
  [{ isIsolated: false }, 'refused', 'sandbox'],
  [{ budgets: [{ scope: 'day', spent_usd: 5, limit_usd: 5 }] }, 'refused', 'budget-day'],
])('with %j, no agent starts', (facts, state, words) => {
  expect(whyNoSetup({ ...FACTS, ...facts }, undefined)).toMatchObject({
    state,
    text: expect.stringContaining(words) as unknown,
  });
});

test.each<[Partial<EarlierSetup>, string]>([
  [{ number: null }, 'running'],
  [{}, 'running'],
  [{ ageMs: 3_600_000 }, 'started'],
  [{ state: 'working' }, 'running'],
  [{ state: 'needs_you' }, 'running'],
  [{ state: 'failed' }, 'started'],
  [{ state: 'failed', pull: { ...PULL, state: 'draft' } }, 'proposed'],
  [{ state: 'needs_you', pull: { ...PULL, state: 'closed' } }, 'started'],
  [{ state: 'done', pull: { ...PULL, state: 'merged' } }, 'started'],
])('after an earlier setup with %j, the answer is %s', (earlier, state) => {
  const answer = whyNoSetup(FACTS, {
    number: 7,
    url: '',
    ageMs: 0,
    state: undefined,
    pull: undefined,
    ...earlier,
  });
  expect(answer?.state ?? 'started').toBe(state);
});

test.each([
  ['@whoosh setup', true],
  ['It needs Redis.\r\n@WHOOSH: set up!', true],
  ['@whoosh set up a cache', false],
  ['> @whoosh setup', false],
  ['Comment `@whoosh setup`', false],
  ['@maria setup', false],
])('%j asks for a setup: %s', (body, isCommand) => {
  expect(asksForSetup(body, ['whoosh'])).toBe(isCommand);
});
