import { expect, test } from 'vitest';
import { priorityOf, kindOf } from './content.ts';

test.each([
  ['Design Brief: x', ['chorus-entrypoint'], 'brief'],
  ['a DESIGN brief', ['chorus-entrypoint', 'bzzz-task'], 'brief'],
  ['Design Brief: x', [], 'other'],
  ['Design Brief: x', ['bzzz-task'], 'work'],
  ['Designs, briefly', ['chorus-entrypoint'], 'other'],
  ['x', ['Bzzz-Task'], 'work'],
])('%j with %j is %s', (title, labels, kind) => {
  expect(kindOf({ title, labels })).toBe(kind);
});

test.each([
  [['priority/high'], 'high'],
  [['Priority: Critical', 'bug'], 'critical'],
  [['P3'], 'low'],
  [['high-availability'], 'medium'],
  [['bug'], 'medium'],
])('labels %j mean priority %s', (labels, priority) => {
  expect(priorityOf(labels)).toBe(priority);
});
