import { expect, test } from 'vitest';
import { formatAddress, parseAddress } from './address.ts';

test.each([
  ['', '#/inbox'],
  ['now', '#/inbox'],
  ['attention', '#/inbox'],
  ['councils', '#/projects'],
  ['teams', '#/tasks'],
  ['tasks', '#/tasks'],
  ['agents', '#/system/agents'],
  ['agents/profile%3Aclaude', '#/system/agents/profile:claude'],
  ['deployments', '#/system/deployments'],
  ['costs', '#/system/settings/costs'],
  ['backbeat', '#/system/backbeat'],
  ['repositories/', '#/system/settings'],
  ['new/abc.7', '#/new/abc.7'],
  ['tasks?q=a+b%3F%23', '#/tasks?q=a+b%3F%23'],
  ['tasks/%E0', '#/tasks/%25E0'],
  ['constructor', '#/inbox'],
])('the address "%s" leads to %s, with and without a slash', (address, expected) => {
  for (const start of ['#', '#/']) expect(formatAddress(parseAddress(start + address))).toBe(expected);
});
