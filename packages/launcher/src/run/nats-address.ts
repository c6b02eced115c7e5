import { join } from 'node:path';
import { readIfExists, writePrivateFile } from '@whoosh/servers/files';
import { type PrintLine } from '@whoosh/servers/messages';
import { freePort, freePortNear } from '@whoosh/servers/processes';
import { type DevSettings } from './dev-settings.ts';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** Where the first nats-server listens. Subscribers keep this address, so it stays the same after a restart. */
export async function natsAddress(
  { natsListen, directory }: DevSettings,
  print: PrintLine,
): Promise<ListenAddress> {
  if (natsListen !== undefined) {
    const { host, port } = natsListen;
    if ((await freePortNear(port, host)) === port) return natsListen;
    throw new Error(`NATS_LISTEN_ADDR: ${host}:${port} is taken, or is no address of this machine`);
  }
  const file = join(directory, 'nats-port');
  const last = Number(await readIfExists(file));
  // Not the default port 4222: programs on this machine that use the default would connect to this run.
  const port = await (last > 0 ? freePortNear(last) : freePort());
  if (last > 0 && port !== last) print(`  ! port ${last} is taken by another program; NATS takes ${port}`);
  if (port !== last) await writePrivateFile(file, `${port}\n`);
  return { host: '127.0.0.1', port };
}
