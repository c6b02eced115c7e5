import { expect, test } from 'vitest';
import { natsConfiguration } from './nats-configuration.ts';

test('nats-server serves its monitoring pages to its own container only, not to agents', () => {
  const addresses = natsConfiguration({}, 'issuer').match(/^https?(?:_port)?:.*$/gm);
  expect(addresses).toEqual(['http: 127.0.0.1:8222']);
});
