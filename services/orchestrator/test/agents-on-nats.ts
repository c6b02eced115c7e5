/** A nats-server with the permissions of this repository, and an orchestrator that admits agents. */
import { nkeys } from '@nats-io/nats-core';
import { type Bus, connectBus } from '@whoosh/bus';
import { Secret } from '@whoosh/lifecycle/config';
import { ISSUER_VARIABLE, natsUserConfig, natsUsers, passwordVariable } from '@whoosh/contracts';
import { taskWithBody } from '@whoosh/contracts/testing';
import { type Database, openDatabase } from '@whoosh/db';
import { newId } from '@whoosh/lifecycle';
import { insertTask } from '@whoosh/outbox/testing';
import { sha256Hex } from '@whoosh/stdx';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { cloneDatabase, quietLog, startNats } from '@whoosh/testkit';
import { type Kysely } from 'kysely';
import { AccountKey } from '../src/nats-auth/account-key.ts';
import { admitAgents } from '../src/nats-auth/admit-agents.ts';
import { DeploymentStore } from '../src/deployments/store.ts';
import { begun, newDeployment, wantedSeat } from './domain-fixtures.ts';

const PASSWORD = 'a password for tests';
export const JWT_SECRET = new Secret('a secret for tests that is long enough');
const log = quietLog();

export interface AgentsOnNats extends AsyncDisposable {
  readonly url: string;
  readonly port: number;
  readonly db: Kysely<Database>;
  readonly orchestrator: Bus;
  connectService(service: string): Promise<Bus>;
  /** Stores a deployment, so that its agent may connect with this join token. */
  wantAgent(agentId: string, token: string): Promise<void>;
}

const newSeed = () => new Secret(Buffer.from(nkeys.createAccount().getSeed()).toString());

export async function startAgentsOnNats(): Promise<AgentsOnNats> {
  await using resources = new AsyncDisposableStack();
  const seed = newSeed();
  const passwords = natsUsers().map(({ name }) => [passwordVariable(name), JSON.stringify(PASSWORD)]);
  const { url, port } = resources.use(
    await startNats({
      config: natsUserConfig(),
      env: { ...Object.fromEntries(passwords), [ISSUER_VARIABLE]: new AccountKey(seed).publicKey },
    }),
  );
  const database = resources.use(await cloneDatabase());
  const db = openDatabase(
    {
      url: new Secret(database.url),
      maxConns: 5,
      maxIdleConns: 2,
      lifetimeMs: 60_000,
      idleTimeMs: 10_000,
      logLevel: 'none',
    },
    { service: 'test', log, registry: newRegistry('test') },
  );
  resources.defer(() => db.destroy());
  const connectService = async (service: string): Promise<Bus> => {
    const auth = { user: service, password: new Secret(PASSWORD) };
    const registry = newRegistry(service);
    return await connectBus({ servers: url, service, auth, profile: 'beat', log, registry });
  };
  const setup = resources.use(await connectService('setup'));
  await setup.ensureStreams(['BACKBEAT_BEATS', 'BACKBEAT_CLAIMS', 'WHOOSH_AGENTS']);
  const pulse = resources.use(await connectService('pulse'));
  await pulse.publishToStream('backbeat.c1.beat', { beat: 1 });
  const orchestrator = resources.use(await connectService('orchestrator'));
  // As during a change of the seed: this server still trusts the former one.
  resources.use(
    admitAgents({ bus: orchestrator, db, jwtSecrets: [JWT_SECRET], seeds: [newSeed(), seed], log }),
  );
  await orchestrator.flush();
  const task = taskWithBody({ id: newId() });
  await insertTask(db, task);
  const wantAgent = async (agentId: string, token: string): Promise<void> => {
    const ids = { id: newId(), ownerId: newId(), taskId: task.id };
    const deployment = newDeployment({ ...wantedSeat, ...ids, agentId }, begun(0, sha256Hex(token)));
    await db.transaction().execute((trx) => new DeploymentStore(db).insert(trx, deployment));
  };
  const running = resources.move();
  return {
    url,
    port,
    db,
    orchestrator,
    connectService,
    wantAgent,
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
