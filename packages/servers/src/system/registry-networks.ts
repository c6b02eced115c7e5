import { lookup } from 'node:dns/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { isAllowedAddress } from '@whoosh/lifecycle/allowed-addresses';

const REGISTRIES = ['registry.npmjs.org', 'pypi.org'];
const LOOKUP_MS_MAX = 2_000;

/** A company's package cache can answer for the public registries. Returns its internal addresses, as in `10.0.7.3/32`. */
export async function findRegistryNetworks(addressesOf: typeof lookUp = lookUp): Promise<string[]> {
  const addresses = new Set((await Promise.all(REGISTRIES.map(addressesOf))).flat());
  return [...addresses].filter((address) => !isAllowedAddress(address, [])).map((address) => `${address}/32`);
}

async function lookUp(host: string): Promise<readonly string[]> {
  const found = lookup(host, { all: true, family: 4 }).catch(() => []);
  return (await Promise.race([found, delay(LOOKUP_MS_MAX, [], { ref: false })])).map(
    ({ address }) => address,
  );
}
