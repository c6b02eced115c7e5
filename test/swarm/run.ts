/**
 * `make test-swarm`: deploys WHOOSH with `docker stack deploy` to a real Docker Swarm, runs the tests against it, and removes everything.
 * `DOCKER_HOST` names an engine that runs already, `TESTS=main-workflow` selects tests, `KEEP=true` leaves the stack for more tests.
 */
import { readSwitch } from '@whoosh/lifecycle/config';
import {
  buildImages,
  dockerCommand,
  dockerProgram,
  readImageOptions,
  removeStack,
  rollOut,
  sourceVersion,
  stackOptions,
} from '@whoosh/launcher';
import { freePort } from '@whoosh/servers';
import { reportResults, runTests, selectedFiles } from '@whoosh/devkit/run-tests';
import { registryNetworks } from '../main-workflow/registry-networks.ts';
import { baseImages } from './base-images.ts';
import { machineAddress } from './bridge-address.ts';
import { startEngine } from './engine.ts';
import { runWithResources } from './run-with-resources.ts';

const print = (line: string) => console.log(line);
/** Two beats a second: a test does not wait half a minute for each beat. */
const SETTINGS = { BACKBEAT_TEMPO_BPM: '120', WHOOSH_SERVER_RATE_LIMIT_PER_MINUTE: '10000' };

async function main(resources: AsyncDisposableStack): Promise<number> {
  const isKept = readSwitch(process.env, 'KEEP', false);
  const docker = await dockerProgram();
  if (!process.env['DOCKER_HOST']) process.env['DOCKER_HOST'] = resources.use(await startEngine(docker)).host;
  const isManager = await dockerCommand(docker, ['info', '--format', '{{.Swarm.ControlAvailable}}']);
  if (isManager !== 'true') throw new Error('The Docker Engine at DOCKER_HOST is no manager of a swarm');

  const base = await baseImages(docker, print);
  const images = { ...readImageOptions({}, await sourceVersion(process.env)), nodeImage: base.node };
  await buildImages({ ...images, docker, network: 'host', print });

  const env = { ...SETTINGS, STACK: process.env['STACK'] || 'whoosh-test' };
  const options = stackOptions({ ...env, DOCKER_HOST: process.env['DOCKER_HOST'] }, images, {
    count: 1,
    withData: [],
  });
  const variables = {
    ...env,
    ...options.variables,
    NODE_IMAGE: base.node,
    NATS_IMAGE: base.nats,
    POSTGRES_IMAGE: base.postgres,
    GITEA_IMAGE: base.gitea,
    STACK_PORT: String(await freePort()),
    GITEA_PORT: String(await freePort()),
    WHOOSH_REPOSITORY_IMAGES: 'local/own/*',
    WHOOSH_AGENT_EGRESS_NETWORKS: await registryNetworks(),
    // The test of the main workflow receives the traces. The other tests run without a collector.
    WHOOSH_OPENTELEMETRY_ENABLED: 'true',
    WHOOSH_OPENTELEMETRY_JAEGER_ENDPOINT: `http://${await machineAddress(docker)}:${await freePort()}/v1/traces`,
  };
  if (!isKept) {
    resources.defer(async () => await removeStack({ docker, name: options.name, deletesData: true, print }));
  }
  await rollOut({ ...options, variables, env: {}, docker, print });

  const files = selectedFiles();
  if (files.length > 0) return reportResults([await runTests('swarm', { files, env: variables })]);
  // The orchestrator's tests need no stack, and both groups mostly wait for Docker. A test of the stack breaks the image of its agents.
  const ownImage = `whoosh-agent:${images.version}-orchestrator`;
  await dockerCommand(docker, ['tag', options.variables['WHOOSH_AGENT_IMAGE'] ?? '', ownImage]);
  return reportResults(
    await Promise.all([
      runTests('swarm', { files: ['test/swarm/'], env: variables }),
      runTests('swarm', { files: ['services/'], env: { ...variables, WHOOSH_AGENT_IMAGE: ownImage } }),
    ]),
  );
}

await runWithResources(main);
