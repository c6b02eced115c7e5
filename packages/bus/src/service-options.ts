import { type ServiceContext } from '@whoosh/lifecycle';
import { callSecrets, natsAuth, natsServers } from '@whoosh/lifecycle/config';
import { type BusOptions } from './connect.ts';
import { type MetricsRelay } from './replica-metrics.ts';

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

/** The option `metricsRelay` of `serveDiscovery`, from the settings. */
export function metricsRelay(env: ServiceContext<object>['env']): MetricsRelay | undefined {
  const { WHOOSH_METRICS_RELAY: address, WHOOSH_METRICS_TOKEN: token } = env;
  return address === undefined ? undefined : { address, token: token?.reveal() };
}
