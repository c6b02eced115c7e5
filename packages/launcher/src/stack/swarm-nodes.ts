import { type SwarmNodes } from './data-machines.ts';
import { dockerCommand, dockerLines } from './docker-command.ts';

const WITH_VOLUME = ['nats', 'postgres', 'pulse'];

export async function swarmNodes(docker: string, stack: string): Promise<SwarmNodes> {
  const hosts = async (...filter: string[]) =>
    await dockerLines(docker, ['node', 'ls', '--format', '{{.Hostname}}', ...filter]);
  const all = await hosts();
  const services = await dockerLines(docker, ['service', 'ls', '--format', '{{.Name}} {{.Mode}}']);
  const modeOf = (service: string) =>
    services.find((line) => line.startsWith(`${stack}_${service} `))?.split(' ')[1];
  const lastHostOf = async (service: string) => {
    if (modeOf(service) === undefined) return undefined;
    // Docker lists the newest task first.
    const used = await dockerLines(docker, ['service', 'ps', '--format', '{{.Node}}', `${stack}_${service}`]);
    return used.find((host) => all.includes(host));
  };
  const self = ['node', 'inspect', '--format', '{{.ID}} {{.Description.Hostname}}', 'self'];
  const [id = '', host = ''] = (await dockerCommand(docker, self)).split(' ');
  const dataHosts = (await Promise.all(WITH_VOLUME.map(lastHostOf))).filter((each) => each !== undefined);
  const mode = modeOf('nats');
  return {
    count: all.length,
    withData: await hosts('--filter', 'node.label=whoosh.data=true'),
    withSample: await lastHostOf('gitea'),
    self: { id, host },
    deployed: mode === undefined ? undefined : { isReplicated: mode === 'global', hosts: dataHosts },
  };
}
