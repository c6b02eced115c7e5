import { expect, test } from 'vitest';
import { agentOf, type Change, changedValues, limitsOf, replacedBy, type Start } from './values.ts';

const START: Start = {
  limits: { task: 5_000_000 },
  agent: { WHOOSH_AGENT: 'claude', WHOOSH_AGENT_MODEL: 'opus' },
  isFixed: () => false,
};

/** Makes the changes one after another, and returns them newest first. */
function change(...steps: [Parameters<typeof replacedBy>[0], string | null][]): Change[] {
  return steps.reduce<Change[]>(
    (all, [name, value]) => [
      { name, value, replaces: replacedBy(name, START, changedValues(all, START)) },
      ...all,
    ],
    [],
  );
}

test('the newest change counts, and a reset returns to the start', () => {
  const limitAfter = (...values: (string | null)[]) =>
    limitsOf(
      START,
      changedValues(
        change(
          ...values.map((value): ['WHOOSH_BUDGET_TASK', string | null] => ['WHOOSH_BUDGET_TASK', value]),
        ),
        START,
      ),
    ).task;
  expect([limitAfter('7', '9.5'), limitAfter('7', 'off'), limitAfter('7', null)]).toEqual([
    9_500_000,
    undefined,
    5_000_000,
  ]);
});

test('the real environment wins, and so does another value at a later start', () => {
  const changes = change(['WHOOSH_BUDGET_TASK', '7']);
  expect(changedValues(changes, { ...START, isFixed: () => true })).toEqual({});
  expect(changedValues(changes, { ...START, limits: { task: 6_000_000 } })).toEqual({});
});

test('a model stays with its agent', () => {
  const agentAfter = (changes: Change[]) => agentOf(START, changedValues(changes, START));
  expect(agentAfter(change(['WHOOSH_AGENT_MODEL', 'haiku'], ['WHOOSH_AGENT', 'codex']))).toEqual({
    WHOOSH_AGENT: 'codex',
  });
  expect(agentAfter(change(['WHOOSH_AGENT', 'codex'], ['WHOOSH_AGENT_MODEL', 'gpt']))).toEqual({
    WHOOSH_AGENT: 'codex',
    WHOOSH_AGENT_MODEL: 'gpt',
  });
});
