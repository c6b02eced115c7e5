import { dockerCommand, dockerLines } from '@whoosh/launcher';

interface InspectedNetwork {
  readonly IPAM: { readonly Config: readonly { readonly Gateway: string }[] };
  readonly Containers: Readonly<Record<string, { readonly Name: string; readonly IPv4Address: string }>>;
}

const BRIDGE = 'docker_gwbridge';
const SANDBOX_DIGITS = 12;

/**
 * The address at which this machine reaches a container of a service. Swarm connects each container of an overlay network to this bridge
 * too, so tests need no published port.
 */
export async function bridgeAddress(docker: string, service: string): Promise<string> {
  const ofService = ['--filter', `label=com.docker.swarm.service.name=${service}`];
  const [container] = await dockerLines(docker, ['ps', '-q', ...ofService, '--filter', 'status=running']);
  if (container === undefined) throw new Error(`${service} has no running container`);
  const sandbox = await dockerCommand(docker, [
    'inspect',
    '--format',
    '{{.NetworkSettings.SandboxID}}',
    container,
  ]);
  const bridge = await inspectBridge(docker);
  const name = `gateway_${sandbox.slice(0, SANDBOX_DIGITS)}`;
  const found = Object.values(bridge.Containers).find((each) => each.Name === name);
  if (found === undefined) throw new Error(`${service} has no address on ${BRIDGE}`);
  return found.IPv4Address.replace(/\/\d+$/, '');
}

/** The address at which containers with a way out reach this machine. */
export async function machineAddress(docker: string): Promise<string> {
  const [config] = (await inspectBridge(docker)).IPAM.Config;
  if (config === undefined) throw new Error(`${BRIDGE} has no address`);
  return config.Gateway;
}

async function inspectBridge(docker: string): Promise<InspectedNetwork> {
  const [bridge] = JSON.parse(
    await dockerCommand(docker, ['network', 'inspect', BRIDGE]),
  ) as InspectedNetwork[];
  if (bridge === undefined) throw new Error(`there is no network ${BRIDGE}`);
  return bridge;
}
