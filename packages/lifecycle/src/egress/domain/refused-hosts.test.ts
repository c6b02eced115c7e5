import { expect, test } from 'vitest';
import { RefusedHosts } from './refused-hosts.ts';

const reason = 'not allowed';

test('each client sees what it was refused since a time', () => {
  const refused = new RefusedHosts();
  expect(refused.add('10.0.0.1', { target: 'a:443', reason }, 1)).toBe(true);
  refused.add('10.0.0.1', { target: 'b:443', reason }, 2);
  expect(refused.add('10.0.0.1', { target: 'a:443', reason }, 3)).toBe(false);
  refused.add('10.0.0.2', { target: 'c:443', reason }, 4);
  expect(refused.since('10.0.0.1', 0).map(({ target, count }) => [target, count])).toEqual([
    ['b:443', 1],
    ['a:443', 2],
  ]);
  expect(refused.since('10.0.0.1', 3).map(({ target }) => target)).toEqual(['a:443']);
  expect(refused.since('10.0.0.3', 0)).toEqual([]);
});

test('the oldest entries make room for new ones', () => {
  const refused = new RefusedHosts();
  for (let index = 0; index < 60; index += 1) refused.add('first', { target: `${index}:443`, reason }, index);
  const kept = refused.since('first', 0);
  expect(kept.length).toBe(50);
  expect(kept.at(-1)?.target).toBe('59:443');
  for (let index = 0; index < 2_000; index += 1)
    refused.add(`client ${index}`, { target: 'a:443', reason }, 100);
  expect(refused.since('first', 0)).toEqual([]);
  expect(refused.since('client 1999', 0).length).toBe(1);
});
