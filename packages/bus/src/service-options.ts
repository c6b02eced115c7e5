import { type ServiceContext } from '@whoosh/lifecycle';
import { callSecrets, natsAuth, natsServers } from '@whoosh/lifecycle/config';
import { type BusOptions } from './connect.ts';

/** The options of `connectBus` that follow from the process of a service and from its settings. */
export function serviceBusOptions(
  service: string,
  { env, instance, log, registry }: ServiceContext<Parameters<typeof natsServers>[0]>,
): BusOptions {
  return {
    servers: natsServers(env),
    auth: natsAuth(env),
    callSecrets: callSecrets(env),
    pingIntervalMs: env.NATS_PING_INTERVAL,
    service,
    instance,
    profile: 'service',
    log,
    registry,
  };
}
