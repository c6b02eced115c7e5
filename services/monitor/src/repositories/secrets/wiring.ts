import { Secret } from '@whoosh/lifecycle/config';
import { principalName, secrets as contract } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';
import { readKeys, serveProviderKeys } from './provider-keys.ts';
import { SecretStore } from './store.ts';

/** While a key is replaced, a replica with the former key can still store values. */
const RESEAL_INTERVAL_MS = 10_000;

/** @param keys the current key first */
export function wireSecrets(service: Service, keys: readonly Secret[]): Pick<SecretStore, 'read'> {
  const { bus, db, clock, log, every } = service;
  const store = new SecretStore(db, keys);
  bus.serve(contract.listSecrets, ({ id }) => store.list(id));
  bus.serve(contract.setSecret, async ({ id, name, value }, ctx) => {
    const stored = await store.set(id, name, new Secret(value), clock.now());
    log.info({ by: principalName(ctx), repository_id: id, variable: name }, 'repository secret stored');
    return stored;
  });
  bus.serve(contract.deleteSecret, async ({ id, name }, ctx) => {
    await store.delete(id, name, clock.now());
    log.info({ by: principalName(ctx), repository_id: id, variable: name }, 'repository secret deleted');
    return { name };
  });
  serveProviderKeys(service, keys);
  if (keys.length > 1)
    every('secret keys', RESEAL_INTERVAL_MS, () => store.reseal().then(() => readKeys(service, keys)));
  return store;
}
