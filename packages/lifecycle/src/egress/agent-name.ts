import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';

const TIMEOUT_MS = 1_000;
const resolver = new Resolver({ timeout: TIMEOUT_MS, tries: 1 });

/**
 * The name of the Docker service or container with this address, for example `whoosh-agent-0192f3-1`. Docker answers such questions for
 * the networks of the asking container. Elsewhere the address itself is returned.
 */
export async function agentName(address: string): Promise<string> {
  if (isIP(address) === 0) return address;
  const [name] = await resolver.reverse(address).catch(() => []);
  return name?.split('.', 1)[0] ?? address;
}

/** The orchestrator ends the name of a Docker service so when it only installs a default branch. No container can choose its name. */
export const INSTALL_SUFFIX = '-install';

/** Docker Compose names a container by its project, its service and a number. */
const COMPOSE_INSTALL = /-install-\d+$/;

export function isInstallService(name: string): boolean {
  return (name.startsWith('whoosh-agent-') && name.endsWith(INSTALL_SUFFIX)) || COMPOSE_INSTALL.test(name);
}
