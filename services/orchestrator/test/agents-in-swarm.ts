import { installationId } from '@whoosh/db';
import { startTcpProxy } from '@whoosh/testkit';
import { AgentSecrets } from '../src/runtime/swarm/agent-secrets.ts';
import { type AgentsUnderTest } from './crash.ts';
import { type TestEnvironment } from './test-environment.ts';
import { AGENT_IMAGE, startTestSwarm, type TestSwarm } from './test-swarm.ts';

export interface AgentsInSwarm extends AgentsUnderTest {
  readonly swarm: TestSwarm;
}

/** Lets the agents of an orchestrator run in the swarm, and reach NATS and the gateway on this machine. */
export async function openAgentsInSwarm(
  environment: TestEnvironment,
  gatewayUrl: string,
): Promise<AgentsInSwarm> {
  await using resources = new AsyncDisposableStack();
  const installation = await installationId(environment.db, new AbortController().signal);
  const swarm = resources.use(await startTestSwarm({ installation, internal: false }));
  const host = await swarm.hostAddress();
  const [nats, gateway] = await Promise.all(
    [environment.natsUrl, gatewayUrl].map(async (url) =>
      resources.use(await startTcpProxy(Number(new URL(url).port), host)),
    ),
  );
  const secrets = new AgentSecrets(swarm.docker, { 'whoosh.installation': installation });
  const owned = resources.move();
  return {
    swarm,
    variables: {
      WHOOSH_AGENT_RUNTIME: 'swarm',
      DOCKER_HOST: swarm.proxyUrl,
      WHOOSH_DOCKER_NETWORK: swarm.network,
      WHOOSH_AGENT_IMAGE: AGENT_IMAGE,
      WHOOSH_AGENT_ENDPOINT: `http://${host}:${gateway?.port}`,
      WHOOSH_AGENT_NATS_URL: `nats://${host}:${nats?.port}`,
      WHOOSH_AGENT_CPUS_RESERVED: '0.01',
      WHOOSH_AGENT_MEMORY_RESERVED_MIB: '8',
    },
    running: async () =>
      (await swarm.containers()).filter((one) => one.isRunning).map(({ attempt }) => attempt),
    countMade: async () => (await swarm.objects()).length,
    async leftovers() {
      // After a kill between the removal of a service and of its secrets, these stay for a minute.
      await secrets.clean(new Set(), Date.now() + 61_000);
      return await swarm.objects();
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
