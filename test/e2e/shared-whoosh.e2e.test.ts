import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { shareWhoosh } from '../main-workflow/shared-whoosh.ts';

const ONLY_HERE = { env: { DEV_AGENTS: '0', DEV_PULSES: '1' } };

test('users with the same options get one WHOOSH, which ends when the last one has left', async () => {
  const [first, second] = await Promise.all([shareWhoosh(ONLY_HERE), shareWhoosh(ONLY_HERE)]);
  expect(second.directory).toBe(first.directory);
  await first[Symbol.asyncDispose]();
  expect((await second.rest.send('GET', '/health')).status).toBe(200);
  await second[Symbol.asyncDispose]();
  expect(existsSync(second.directory)).toBe(false);
  await expect(second.rest.send('GET', '/health')).rejects.toThrow('fetch failed');
});

test('a start that fails gives its reason to the test', async () => {
  await expect(shareWhoosh({ env: { DEV_PULSES: 'many' } })).rejects.toThrow('DEV_PULSES');
});
