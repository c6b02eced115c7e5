import { Secret } from '@whoosh/lifecycle/config';
import { principalName, secrets as contract } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';
import { readKeys, serveProviderKeys } from './provider-keys.ts';
import { SecretStore } from './store.ts';

/** While a key is replaced, a replica with the former key can still store values. */
const RESEAL_INTERVAL_MS = 10_000;

type Listener = (repositoryId: string) => Promise<void>;

export interface Secrets extends Pick<SecretStore, 'read'> {
  /** The listener gets only a hint: a crash can lose it. */
  readonly onChanged: (listener: Listener) => void;
}

/** @param keys the current key first */
export function wireSecrets(service: Service, keys: readonly Secret[]): Secrets {
  const { bus, db, clock, log, every } = service;
  const store = new SecretStore(db, keys);
  const listeners: Listener[] = [];
  const notify = (id: string) => Promise.all(listeners.map((listener) => listener(id)));
  bus.serve(contract.listSecrets, ({ id }) => store.list(id));
  bus.serve(contract.setSecret, async ({ id, name, value }, ctx) => {
    const stored = await store.set(id, name, new Secret(value), clock.now());
    log.info({ by: principalName(ctx), repository_id: id, variable: name }, 'repository secret stored');
    await notify(id);
    return stored;
  });
  bus.serve(contract.deleteSecret, async ({ id, name }, ctx) => {
    await store.delete(id, name, clock.now());
    log.info({ by: principalName(ctx), repository_id: id, variable: name }, 'repository secret deleted');
    await notify(id);
    return { name };
  });
  serveProviderKeys(service, keys);
  if (keys.length > 1)
    every('secret keys', RESEAL_INTERVAL_MS, () => store.reseal().then(() => readKeys(service, keys)));
  return { read: (id) => store.read(id), onChanged: (listener) => void listeners.push(listener) };
}
