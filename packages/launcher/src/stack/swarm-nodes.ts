import { dockerLines } from './docker-command.ts';
import { type SwarmNodes } from './stack-options.ts';

export async function swarmNodes(docker: string, stack: string): Promise<SwarmNodes> {
  const hosts = async (...filter: string[]) =>
    await dockerLines(docker, ['node', 'ls', '--format', '{{.Hostname}}', ...filter]);
  const all = await hosts();
  const sample = `${stack}_gitea`;
  const services = await dockerLines(docker, ['service', 'ls', '--format', '{{.Name}}']);
  // Docker lists the newest task first.
  const sampleHosts = services.includes(sample)
    ? await dockerLines(docker, ['service', 'ps', '--format', '{{.Node}}', sample])
    : [];
  return {
    count: all.length,
    withData: await hosts('--filter', 'node.label=whoosh.data=true'),
    withSample: sampleHosts.find((host) => all.includes(host)),
  };
}
