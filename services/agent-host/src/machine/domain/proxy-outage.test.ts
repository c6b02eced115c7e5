import { expect, test } from 'vitest';
import { describeOutage, mayNeedProxy } from './proxy-outage.ts';

test.each([
  ['tools', '', true],
  ['setup', '', true],
  ['tests', 'proxyconnect tcp: dial tcp 10.0.1.4:3128: connect: connection refused', true],
  ['tests', 'curl: (7) Failed to connect to egress port 3128', true],
  ['tests', 'TypeError: fetch failed', true],
  ['tests', 'not ok 1 - regression of the proxy settings', false],
  ['tests', 'connect ECONNREFUSED 127.0.0.1:5432', false],
])('%s with the output "%s" may have needed the proxy: %s', (name, output, expected) => {
  expect(mayNeedProxy(name, output, 'egress')).toBe(expected);
});

test.each([
  [[], 'does not answer'],
  [[3, 9], 'was started again'],
])('replicas with the uptimes %j are an outage for a command of 10 s', (uptimes, text) => {
  expect(describeOutage({ name: 'install', seconds: 10 }, 'egress:3128', uptimes)).toContain(
    `(egress:3128) ${text}`,
  );
});

test('one replica that has run for the whole time rules out an outage', () => {
  expect(describeOutage({ name: 'install', seconds: 10 }, 'egress:3128', [3, 11])).toBeUndefined();
});
