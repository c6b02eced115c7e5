import { Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog } from '@whoosh/testkit';
import { type Bus, type BusOptions, connectBus } from '../src/index.ts';

/** A bus for a test, with a registry of its own to ask. */
export async function openBus(
  url: string,
  service = 'council',
  profile: BusOptions['profile'] = 'beat',
): Promise<Bus & { registry: Registry }> {
  const registry = new Registry();
  const bus = await connectBus({ servers: url, service, profile, log: quietLog(), registry });
  return Object.assign(bus, { registry });
}
