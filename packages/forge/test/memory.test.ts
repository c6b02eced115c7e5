import { expect, test, describe } from 'vitest';
import { isUnavailableAfter } from '../src/index.ts';
import { MemoryForge } from '../src/memory/index.ts';
import { issueOf, numbersIn, testConformance } from './conformance.ts';
import { testMerging } from './merging-conformance.ts';
import { testPeople, testMergeStyles } from './people-conformance.ts';
import { testPlanning } from './planning-conformance.ts';

const openWorld = () => {
  const forge = new MemoryForge({ now: () => 1_800_000_000_500 });
  return Promise.resolve(Object.assign(forge, { [Symbol.asyncDispose]: () => Promise.resolve() }));
};
testConformance(openWorld);
testMerging(openWorld);
testPlanning(openWorld);
testPeople(false);

test('times follow the manual clock in whole seconds, and `since` includes its own second', async () => {
  let now = 10_900;
  const forge = new MemoryForge({ now: () => now });
  const { issues } = forge.as('dev').repository(forge.createRepository('dev/shop'));
  await issues.create(issueOf('One'));
  now = 11_000;
  await issues.create(issueOf('Two'));
  expect(await issues.find(1)).toMatchObject({ updatedAt: 10_000 });
  expect(await numbersIn(issues.list({ since: 11_000 }))).toEqual([2]);
});

test.each([
  { kind: 'unauthenticated', whileUp: true, whileDown: true },
  { kind: 'rate_limited', whileUp: true, whileDown: true },
  { kind: 'unreachable', whileUp: false, whileDown: true },
  { kind: 'server_error', whileUp: false, whileDown: true },
  { kind: 'not_found', whileUp: false, whileDown: true },
  { kind: 'forbidden', whileUp: false, whileDown: false },
  { kind: 'rejected', whileUp: false, whileDown: false },
] as const)(
  '$kind is an outage: $whileUp while the forge responds, $whileDown otherwise',
  async ({ kind, whileUp, whileDown }) => {
    const memory = new MemoryForge({ now: () => 0 });
    const forge = memory.as('bot');
    memory.failure = kind;
    const error = await forge.getOwnUser().catch((cause: unknown) => cause);
    expect(await isUnavailableAfter(forge, error)).toBe(whileDown);
    memory.failure = undefined;
    expect(await isUnavailableAfter(forge, error)).toBe(whileUp);
  },
);

describe('in each style', () => testMergeStyles(false));
