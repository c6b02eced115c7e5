import { expect, test } from 'vitest';
import { updateGroups } from './update-order.ts';

test('servers come first, and the services that are away during their update come last, one by one', () => {
  expect(updateGroups(['gateway', 'nats', 'monitor', 'setup', 'pulse', 'council'])).toEqual([
    ['nats', 'setup'],
    ['monitor', 'council'],
    ['pulse'],
    ['gateway'],
  ]);
});
