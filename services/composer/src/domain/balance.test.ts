import { expect, test } from 'vitest';
import { byPreference, SEAT_HALF_LIFE_MS, seatWeight } from './balance.ts';
import { WEIGHTS, type Scored } from './match.ts';

interface Given {
  readonly skills?: number;
  readonly record?: number;
  readonly recent?: number;
  readonly qualified?: boolean;
}

function scored(id: string, given: Given): Scored {
  const { skills = 1, record = 0.5, recent = 0, qualified = true } = given;
  return {
    role: 'executor',
    agent_id: id,
    score: skills * WEIGHTS.skills + WEIGHTS.availability + WEIGHTS.load + record * WEIGHTS.track_record,
    parts: { skills, availability: 1, load: 1, track_record: record },
    recent_seats: recent,
    qualified,
    reasons: [],
  };
}

test.each<{ name: string; agents: Record<string, Given>; order: string[] }>([
  { name: 'fewer recent seats', agents: { a: { recent: 2 }, b: { recent: 1 } }, order: ['b', 'a'] },
  {
    name: 'fewer recent seats, although its record is worse',
    agents: { a: { recent: 2, record: 0.9 }, b: { recent: 1 } },
    order: ['b', 'a'],
  },
  {
    name: 'the better record, after the same number of seats',
    agents: { a: { recent: 2 }, b: { recent: 2, record: 0.9 } },
    order: ['b', 'a'],
  },
  {
    name: 'clearly better skills, however often it had the role',
    agents: { a: { recent: 0, skills: 0.9 }, b: { recent: 99 } },
    order: ['b', 'a'],
  },
  {
    name: 'a running agent before a profile with a better record',
    agents: { 'profile:claude': { record: 0.9 }, z: { recent: 9 } },
    order: ['z', 'profile:claude'],
  },
  {
    name: 'a profile before a running agent that mostly fails',
    agents: { a: { record: 0.25 }, 'profile:claude': {} },
    order: ['profile:claude', 'a'],
  },
  {
    name: 'the profile with the better score, however often it had the role',
    agents: { 'profile:a': { record: 0.9, recent: 9 }, 'profile:b': {} },
    order: ['profile:a', 'profile:b'],
  },
  {
    name: 'a qualified agent',
    agents: { a: { qualified: false }, b: { skills: 0.5, recent: 9 } },
    order: ['b', 'a'],
  },
])('prefers $name', ({ agents, order }) => {
  const candidates = Object.entries(agents).map(([id, given]) => scored(id, given));
  for (const list of [candidates, candidates.toReversed()]) {
    expect(byPreference(list, WEIGHTS).map((one) => one.agent_id)).toEqual(order);
  }
});

test('a seat counts half after each day, and never nothing', () => {
  expect([-1, 0, SEAT_HALF_LIFE_MS, 2 * SEAT_HALF_LIFE_MS].map(seatWeight)).toEqual([1, 1, 0.5, 0.25]);
  expect(seatWeight(1e15)).toBeGreaterThan(0);
});

test('the default agent comes before a profile with a better record, and after one with better skills', () => {
  const given = { a: { skills: 0.9, record: 0.9 }, mine: { skills: 0.9 }, specialist: { record: 0.9 } };
  const all = Object.entries(given).map(([id, one]) => scored(`profile:${id}`, one));
  const order = byPreference(all, WEIGHTS, 'profile:mine').map(({ agent_id: id }) => id);
  expect(order).toEqual(['profile:specialist', 'profile:mine', 'profile:a']);
});
