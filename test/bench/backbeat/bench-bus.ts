import { type Bus, connectBus } from '@whoosh/bus';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog } from '@whoosh/testkit';

/**
 * A connection of the benchmark itself, to read streams and to publish claims. It uses the profile `agent` with its
 * long timeouts, so that a busy benchmark process keeps the connection.
 */
export function openBenchBus(
  servers: string | readonly string[],
  profile: 'beat' | 'agent' = 'beat',
): Promise<Bus> {
  return connectBus({
    servers,
    service: 'bench',
    profile,
    // The rows store more claims than the small limits of a single server hold.
    storageMib: 12_544,
    log: quietLog(),
    registry: newRegistry('bench'),
  });
}
