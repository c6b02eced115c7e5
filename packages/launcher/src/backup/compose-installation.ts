/** The WHOOSH in Docker Compose. Only its containers are asked, so this also fits a project of `deploy/compose.yml`. */
import { dirname } from 'node:path';
import { withProgress } from '@whoosh/servers/messages';
import { type Container, listContainers, serviceName, untilReady } from '../compose/containers.ts';
import { AGENT_SERVICES } from '../compose/domain/project.ts';
import { composeName } from '../compose/settings.ts';
import { dockerCommand } from '../stack/docker-command.ts';
import { dockerProgram } from '../stack/docker-program.ts';
import { type LocalOptions } from './local-installation.ts';
import { type Containers } from './stack-installation.ts';
import { STOPPED_SERVICES } from './stop-services.ts';

const STEP_TIMEOUT_MS = 300_000;

const isRunning = ({ State }: Container): boolean => State.Status === 'running';

export async function findComposeContainers({
  env,
  print,
}: Pick<LocalOptions, 'env' | 'print'>): Promise<Containers> {
  const [docker, name] = [await dockerProgram(), composeName(env)];
  const containers = await listContainers(docker, name);
  const select = (...services: string[]) => containers.filter((one) => services.includes(serviceName(one)));
  const find = (service: string): Container => {
    const found = select(service).find(isRunning);
    if (found !== undefined) return found;
    throw new Error(
      `The service ${service} of the project ${name} does not run. Start it with \`whoosh compose up\`, or set COMPOSE_NAME.`,
    );
  };
  const change = async (what: string, command: string, chosen: readonly Container[]) => {
    const args = [command, ...chosen.map(({ Id }) => Id)];
    await withProgress(what, () => dockerCommand(docker, args, { timeoutMs: STEP_TIMEOUT_MS }), { print });
  };
  const stopped = select(...AGENT_SERVICES, ...STOPPED_SERVICES);
  const start = async () => {
    await change('starting the services', 'start', [...select('setup'), ...stopped]);
    await untilReady(docker, name, print);
  };
  const { Mounts, Config } = find('pulse');
  const secret = Mounts.find(({ Destination }) => Destination === '/run/secrets/call_secret');
  const secrets = dirname(secret?.Source ?? '');
  return {
    docker,
    env,
    secrets,
    findContainer: async (service) => find(service).Id,
    version: Config.Image.replace(/.*:/, ''),
    async stopServices() {
      await change('stopping the services', 'stop', stopped);
      return { start, undo: async () => (stopped.some(isRunning) ? await start() : undefined) };
    },
  };
}
