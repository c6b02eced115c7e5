/** The images are empty, so their containers fail. A test passes when the engine has pulled the image, or has not. */
import { until } from '@whoosh/testkit';
import { type ServiceSpec } from 'dockerode';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DockerClient } from '../src/docker/docker-client.ts';
import { agentService, serviceNameOf } from '../src/runtime/swarm/agent-service.ts';
import { type RegistryLogin } from '../src/runtime/swarm/swarm-runtime.ts';
import { type PrivateRegistry, startPrivateRegistry } from './private-registry.ts';
import { newSpec, SLOW } from './runtime-contract.ts';
import { RESOURCES, startTestSwarm, type TestSwarm } from './test-swarm.ts';

const resources = new AsyncDisposableStack();
const images: string[] = [];
let swarm: TestSwarm;
let registry: PrivateRegistry;

beforeAll(async () => {
  registry = resources.use(await startPrivateRegistry());
  // Runs after the swarm has removed the containers of these images.
  resources.defer(async () => {
    for (const image of images)
      await swarm.docker.requestIfExists((engine) => engine.getImage(image).remove());
  });
  swarm = resources.use(await startTestSwarm());
});
afterAll(() => resources.disposeAsync());

function addImage(): string {
  const image = registry.addImage();
  images.push(image);
  return image;
}

async function isPulled(image: string): Promise<boolean> {
  return (await swarm.docker.requestIfExists((engine) => engine.getImage(image).inspect())) !== undefined;
}

/** Deploys an agent with a new image through the proxy, and waits until Docker has tried to start it. */
async function deploy(login: RegistryLogin | undefined) {
  const spec = newSpec({ image: addImage() });
  const runtime = swarm.open({ registry: login });
  await runtime.deploy(spec);
  const read = () => runtime.inspect(serviceNameOf(spec));
  await until(async () => (await read())?.reason !== undefined, SLOW);
  return { spec, reason: (await read())?.reason };
}

test('with the login, Docker pulls a private image', async () => {
  const { spec } = await deploy(registry.login);
  expect(await isPulled(spec.image)).toBe(true);
});

test.each([
  { name: 'no login', login: () => undefined, isSent: false },
  { name: 'a wrong password', login: () => ({ ...registry.login, password: 'wrong' }), isSent: true },
  {
    name: 'the login of another registry',
    login: () => ({ ...registry.login, serveraddress: 'registry.example' }),
    isSent: false,
  },
])('with $name, the agent waits for its image', async ({ login, isSent }) => {
  const before = registry.authorizations.length;
  const { spec, reason } = await deploy(login());
  expect(reason).toContain(spec.image);
  expect(await isPulled(spec.image)).toBe(false);
  expect(registry.authorizations.length > before).toBe(isSent);
});

test('the login reaches Docker in an update through the proxy', async () => {
  const { spec } = await deploy(undefined);
  const name = serviceNameOf(spec);
  const { Version: version, Spec: stored } = (await swarm.docker.request((engine) =>
    engine.getService(name).inspect(),
  )) as {
    Version: { Index: number };
    Spec: ServiceSpec;
  };
  const image = addImage();
  const body = agentService(
    { ...spec, image },
    {
      networkId: swarm.network,
      constraints: [],
      resources: RESOURCES,
      environment: {},
      labels: stored.Labels ?? {},
      secrets: [],
      mountsDockerSocket: false,
    },
  );
  await new DockerClient(swarm.proxyUrl).request((engine) =>
    engine
      .getService(name)
      .update({ authconfig: registry.login, _query: { version: version.Index }, _body: body }),
  );
  await until(() => isPulled(image), SLOW);
  expect(await isPulled(spec.image)).toBe(false);
});
