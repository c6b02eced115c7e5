import { expect, test } from 'vitest';
import { isAllowedAddress, parseNetwork } from './network.ts';

const NETWORKS = ['10.0.1.0/24', 'fd00::/8'].map(parseNetwork);

test.for([
  ['93.184.215.14', true],
  ['2606:2800:21f:cb07:6820:80da:af6b:8b2c', true],
  ['10.0.1.7', true],
  ['::ffff:10.0.1.7', true],
  ['fd00::7', true],
  ['10.0.2.7', false],
  ['127.0.0.1', false],
  ['::1', false],
  ['::ffff:127.0.0.1', false],
  ['169.254.169.254', false],
  ['192.168.1.1', false],
  ['100.64.0.1', false],
  ['0.0.0.0', false],
  ['fe80::1', false],
  ['64:ff9b::7f00:1', false],
  // The metadata service of Azure has a public address.
  ['168.63.129.16', false],
  ['::127.0.0.1', false],
  ['::7f00:1', false],
  ['localhost', false],
] as const)('the address %s is allowed: %s', ([address, isAllowed]) => {
  expect(isAllowedAddress(address, NETWORKS)).toBe(isAllowed);
});
