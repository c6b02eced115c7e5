import { lookup } from 'node:dns/promises';
import { join } from 'node:path';
import { quietLog } from '@whoosh/testkit';
import { machineSandbox, SandboxSettings } from '../src/environment/machine-sandbox.ts';
import { type Isolation } from '../src/isolation/isolation.ts';
import { sandboxIsolation } from '../src/isolation/sandbox-isolation.ts';
import { SYSTEM_FOLDERS, TemporaryFolders } from '../src/isolation/temporary-folders.ts';

/** A sandbox that reaches the registries. */
export async function openIsolation(bubblewrap: string | undefined, shared: string): Promise<Isolation> {
  // On a machine with a package cache, the registries have an internal address.
  const registries = await lookup('registry.npmjs.org', { all: true, family: 4 });
  const settings = SandboxSettings.parse({
    WHOOSH_SANDBOX_PROGRAM: bubblewrap,
    WHOOSH_AGENT_EGRESS_NETWORKS: registries.map(({ address }) => `${address}/32`).join(','),
  });
  const backend = machineSandbox({ settings, privateFolders: [], log: quietLog() });
  return sandboxIsolation(
    { backend, temporaryFolder: join(shared, 'tmp'), readable: new Set(), ports: new Set() },
    await TemporaryFolders.open(shared, SYSTEM_FOLDERS, quietLog()),
  );
}
