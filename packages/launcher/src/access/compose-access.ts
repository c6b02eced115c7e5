import { join } from 'node:path';
import { SUBSCRIBERS } from '@whoosh/contracts';
import { localAddress } from '../compose/settings.ts';
import { readProject } from '../compose/write-project.ts';
import { type Env } from '../run/dev-settings.ts';
import { natsPasswordName } from '../stack/secrets.ts';
import { type Access, requireSecret } from './access.ts';

const UP = '`whoosh compose up`';

/** Reads the Compose file, because the settings can have changed since the start. */
export async function composeAccess(folder: string, env: Env): Promise<Access> {
  const { name, services } = await readProject(folder);
  const published = (service: string) =>
    services[service]?.ports?.map((port) => localAddress(port.replace(/:\d+$/, '')))[0];
  return {
    async subscriber() {
      const passwordFile = join(folder, 'secrets', natsPasswordName(SUBSCRIBERS.user));
      const address = published('nats');
      const reach =
        address === undefined
          ? `This address is for containers with --network ${name}_subscribers. For programs on this machine, set COMPOSE_NATS_LISTEN=127.0.0.1:4222, and run ${UP}.`
          : 'COMPOSE_NATS_LISTEN decides who reaches this port. It is not encrypted.';
      const url = `nats://${address ?? `${name}-nats-1:4222`}`;
      return { url, password: requireSecret(passwordFile, UP), passwordFile, reach, restart: UP };
    },
    async metrics() {
      const token = requireSecret(join(folder, 'secrets', 'metrics_token'), UP);
      return { gateway: env['WHOOSH_PUBLIC_URL'] || `http://${published('gateway')}`, token };
    },
  };
}
