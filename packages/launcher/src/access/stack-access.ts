import { join } from 'node:path';
import { SUBSCRIBERS } from '@whoosh/contracts';
import { type Env } from '../run/dev-settings.ts';
import { dockerCommand } from '../stack/docker-command.ts';
import { dockerProgram } from '../stack/docker-program.ts';
import { natsPasswordName } from '../stack/secrets.ts';
import { stackName } from '../stack/stack-options.ts';
import { secretsDirectory } from '../stack/write-secrets.ts';
import { type Access, requireSecret } from './access.ts';

const DEPLOY = '`whoosh stack deploy`';

export function stackAccess(env: Env): Access {
  const stack = stackName(env);
  return {
    async subscriber() {
      const passwordFile = join(secretsDirectory, natsPasswordName(SUBSCRIBERS.user));
      const password = requireSecret(passwordFile, DEPLOY);
      const published = await publishedAddress(env, `${stack}_nats`);
      const reach =
        published === undefined
          ? `This address is for containers with --network ${stack}_subscribers. To open a port to your network, deploy with STACK_NATS_PORT=4222.`
          : 'This port is open on each machine that runs NATS. It is not encrypted.';
      return {
        url: `nats://${published ?? `${stack}_nats:4222`}`,
        password,
        passwordFile,
        reach,
        restart: DEPLOY,
      };
    },
    async metrics() {
      const token = requireSecret(join(secretsDirectory, 'metrics_token'), DEPLOY);
      const published = await publishedAddress(env, `${stack}_gateway`);
      return { gateway: env['WHOOSH_PUBLIC_URL'] || `http://${published ?? `${stack}_gateway:8080`}`, token };
    },
  };
}

/** Asks Docker, because a flag of the deployment can have chosen the port. Undefined: the service has none. */
async function publishedAddress(env: Env, service: string): Promise<string | undefined> {
  const docker = await dockerProgram();
  const format = '{{range .Spec.EndpointSpec.Ports}}{{.PublishedPort}} {{end}}';
  const [port] = (await dockerCommand(docker, ['service', 'inspect', '--format', format, service])).split(
    ' ',
  );
  if (!port) return undefined;
  const host =
    env['STACK_HOST'] || (await dockerCommand(docker, ['info', '--format', '{{.Swarm.NodeAddr}}']));
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
