/**
 * `make test-swarm`: deploys WHOOSH with `whoosh stack config` and `docker stack deploy` to a real Docker Swarm, runs the tests against it, and removes everything.
 * `DOCKER_HOST` names an engine that runs already, `TESTS=main-workflow` selects tests, `KEEP=true` leaves the stack for more tests.
 * `BUILT_VERSION` names images that this engine has already.
 */
import { rm } from 'node:fs/promises';
import { readSwitch } from '@whoosh/lifecycle/config';
import { dockerCommand, readImageOptions, removeStack, stackOptions } from '@whoosh/launcher';
import { freePort } from '@whoosh/servers';
import { reportResults, runTests, selectedFiles } from '@whoosh/devkit/run-tests';
import { buildCheckout } from '../containers/build-checkout.ts';
import { prepareEngine } from '../containers/prepare-engine.ts';
import { runWithResources } from '../containers/run-with-resources.ts';
import { registryNetworks } from '../main-workflow/registry-networks.ts';
import { machineAddress } from './bridge-address.ts';
import { deployByHand, operatorFolder } from './deploy-by-hand.ts';
import { EXPORTED_SECRETS } from './deployed-stack.ts';
import { judgeFirstStart } from './first-start.ts';
import { loggedErrors } from './logged-errors.ts';

const print = (line: string) => console.log(line);
/** Two beats a second: a test does not wait half a minute for each beat. */
const SETTINGS = { BACKBEAT_TEMPO_BPM: '120', WHOOSH_SERVER_RATE_LIMIT_PER_MINUTE: '10000' };

async function main(resources: AsyncDisposableStack): Promise<number> {
  const isKept = readSwitch(process.env, 'KEEP', false);
  const engine = await prepareEngine(resources, print);
  const { docker, base } = engine;
  const isManager = await dockerCommand(docker, ['info', '--format', '{{.Swarm.ControlAvailable}}']);
  if (isManager !== 'true') throw new Error('The Docker Engine at DOCKER_HOST is no manager of a swarm');

  const images = readImageOptions({}, process.env['BUILT_VERSION'] || (await buildCheckout(engine, print)));

  const env = { ...SETTINGS, STACK: process.env['STACK'] || 'whoosh-test' };
  const options = stackOptions({ ...env, DOCKER_HOST: process.env['DOCKER_HOST'] }, images, {
    count: 1,
    withData: [],
  });
  const directory = await operatorFolder(options.name);
  const variables = {
    OPERATOR_FOLDER: directory,
    ...env,
    ...options.variables,
    NODE_IMAGE: base.node,
    NATS_IMAGE: base.nats,
    POSTGRES_IMAGE: base.postgres,
    GITEA_IMAGE: base.gitea,
    STACK_PORT: String(await freePort()),
    GITEA_PORT: String(await freePort()),
    // No test calls a model, and the key must reach no provider.
    WHOOSH_ANTHROPIC_BASE_URL: `http://${await machineAddress(docker)}:${await freePort()}`,
    WHOOSH_REPOSITORY_IMAGES: 'local/own/*',
    WHOOSH_AGENT_EGRESS_NETWORKS: await registryNetworks(),
    // The test of the main workflow receives the traces. The other tests run without a collector.
    WHOOSH_OPENTELEMETRY_ENABLED: 'true',
    WHOOSH_OPENTELEMETRY_JAEGER_ENDPOINT: `http://${await machineAddress(docker)}:${await freePort()}/v1/traces`,
  };
  const remove = async () => await removeStack({ docker, name: options.name, deletesData: true, print });
  if (!isKept) {
    resources.defer(async () => await rm(directory, { recursive: true }));
    resources.defer(remove);
  }
  const start = async () => {
    await deployByHand({ directory, stack: options.name, env: { ...variables, ...EXPORTED_SECRETS } });
    return await loggedErrors(options.name);
  };
  // The logs are judged now, because the tests replace containers, and cause errors on purpose.
  const firstStart = await judgeFirstStart(start, isKept ? undefined : remove);

  const files = selectedFiles();
  if (files.length > 0)
    return reportResults([firstStart, await runTests('swarm', { files, env: variables })]);
  // The orchestrator's tests need no stack, and both groups mostly wait for Docker. A test of the stack breaks the image of its agents.
  const ownImage = `whoosh-agent:${images.version}-orchestrator`;
  await dockerCommand(docker, ['tag', options.variables['WHOOSH_AGENT_IMAGE'] ?? '', ownImage]);
  return reportResults([
    firstStart,
    ...(await Promise.all([
      runTests('swarm', { files: ['test/swarm/'], env: variables }),
      runTests('swarm', { files: ['services/'], env: { ...variables, WHOOSH_AGENT_IMAGE: ownImage } }),
    ])),
  ]);
}

await runWithResources(main);
