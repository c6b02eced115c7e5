import { setTimeout as wait } from 'node:timers/promises';
import { type PrintLine, withProgress } from '@whoosh/servers/messages';
import { dockerCommand, dockerLines } from '../stack/docker-command.ts';

const HEALTHY = '/app/deploy/healthy.sh';
const POLL_MS = 2_000;
const READY_MS_MAX = 300_000;
/** A service waits for its servers, so one that ends again and again has a wrong setting. */
const RESTARTS_MAX = 4;

export interface Container {
  readonly Id: string;
  readonly RestartCount: number;
  readonly Config: {
    readonly Image: string;
    readonly Healthcheck?: { readonly Test?: readonly string[] };
    readonly Labels: Readonly<Record<string, string>>;
  };
  readonly State: {
    readonly Status: string;
    readonly ExitCode: number;
    readonly Health?: { readonly Status: string };
  };
  readonly Mounts: readonly { readonly Source: string; readonly Destination: string }[];
}

export const serviceName = ({ Config }: Container): string =>
  Config.Labels['com.docker.compose.service'] ?? '';

/** Includes the stopped ones. */
export async function listContainers(docker: string, project: string): Promise<Container[]> {
  const labels = [`project=${project}`, 'oneoff=False'].map(
    (label) => `--filter=label=com.docker.compose.${label}`,
  );
  const ids = await dockerLines(docker, ['ps', '--all', '--quiet', ...labels]);
  return ids.length === 0
    ? []
    : (JSON.parse(await dockerCommand(docker, ['inspect', ...ids])) as Container[]);
}

/** The option `--wait` of Compose fails for a job that has ended, and for one that tries again. */
export async function untilReady(docker: string, project: string, print: PrintLine): Promise<void> {
  const deadline = performance.now() + READY_MS_MAX;
  let names: string[] = [];
  const poll = async () => {
    for (;;) {
      const containers = await listContainers(docker, project);
      const starting = containers.filter((container) => !hasStarted(container));
      const waiting = starting.length > 0 ? starting : await findUnready(docker, containers);
      if (waiting.length === 0) return;
      const failing = waiting.filter(keepsFailing);
      names = [...new Set((failing.length > 0 ? failing : waiting).map(serviceName))];
      if (failing.length > 0 || performance.now() > deadline)
        throw new Error(
          `These services do not start: ${names.join(', ')}. \`whoosh compose logs ${names[0]}\` says why.`,
        );
      await wait(POLL_MS);
    }
  };
  await withProgress('waiting for the services', poll, { print, detail: () => names.join(', ') });
}

/** A service is healthy already while it waits for the database or the streams. */
async function findUnready(docker: string, containers: readonly Container[]): Promise<Container[]> {
  const probe = (container: Container) =>
    dockerCommand(docker, ['exec', container.Id, 'sh', '-c', `${HEALTHY} $ADMIN_PORT /ready`]).then(
      () => [],
      () => [container],
    );
  const services = containers.filter(({ Config }) => Config.Healthcheck?.Test?.join(' ').includes(HEALTHY));
  return (await Promise.all(services.map(probe))).flat();
}

function hasStarted({ State: { Status, ExitCode, Health } }: Container): boolean {
  if (Status === 'exited') return ExitCode === 0;
  return Status === 'running' && (Health === undefined || Health.Status === 'healthy');
}

function keepsFailing(container: Container): boolean {
  return (
    serviceName(container) !== 'setup' &&
    container.State.ExitCode !== 0 &&
    container.RestartCount > RESTARTS_MAX
  );
}
