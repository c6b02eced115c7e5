/** Starts what the orchestrator needs: a NATS server, a database, a pulse and a task. */
import { type Signer } from '@whoosh/beat-signatures';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { type Bus, connectBus } from '@whoosh/bus';
import { Secret } from '@whoosh/lifecycle/config';
import { type councils, type EventContract, tasks, type teams } from '@whoosh/contracts';
import { cloudEventOf, councilView, taskWithBody, teamView } from '@whoosh/contracts/testing';
import { type Database, openDatabase } from '@whoosh/db';
import { newId } from '@whoosh/lifecycle';
import { insertTask } from '@whoosh/outbox/testing';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { cloneDatabase, quietLog, startNats } from '@whoosh/testkit';
import { type Kysely } from 'kysely';

export const CLUSTER = 'test';
export const JWT_SECRET = 'a secret for tests that is long enough';

export interface TestEnvironment extends AsyncDisposable {
  readonly natsUrl: string;
  readonly databaseUrl: string;
  readonly bus: Bus;
  readonly db: Kysely<Database>;
  readonly pulse: TestPulse;
  readonly task: tasks.TaskWithBody;
  /** Publishes an event like the service that owns it. */
  publishEvent<Life extends { id: string; revision: number }>(
    contract: EventContract,
    data: Life,
  ): Promise<void>;
  /** A NATS connection for another service, which answers pings like the real one. */
  newBus(service: string): Promise<Bus>;
}

/** @param pulseSigner signs the frames of the pulse; undefined: they are not signed */
export async function startTestEnvironment(pulseSigner?: Signer): Promise<TestEnvironment> {
  const resources = new AsyncDisposableStack();
  try {
    return await openEnvironment(resources, pulseSigner);
  } catch (cause) {
    await resources.disposeAsync();
    throw cause;
  }
}

async function openEnvironment(
  resources: AsyncDisposableStack,
  signer: Signer | undefined,
): Promise<TestEnvironment> {
  const nats = resources.use(await startNats());
  const database = resources.use(await cloneDatabase());
  const log = quietLog();
  const registry = newRegistry('test');
  const db = openDatabase(
    {
      url: new Secret(database.url),
      maxConns: 5,
      maxIdleConns: 2,
      lifetimeMs: 60_000,
      idleTimeMs: 10_000,
      logLevel: 'none',
    },
    { service: 'test', log, registry },
  );
  resources.defer(() => db.destroy());
  const newBus = async (service: string) => {
    const registry = newRegistry(service);
    const bus = await connectBus({ servers: nats.url, service, profile: 'beat', log, registry });
    resources.use(bus);
    // The orchestrator starts agents only while a gateway answers.
    const health = () => Promise.resolve({ status: 'ok', dependencies: {} } as const);
    bus.serveDiscovery({ version: 'test', description: 'of a test', health });
    await bus.flush();
    return bus;
  };
  const bus = await newBus('monitor');
  await bus.ensureStreams(['WHOOSH_EVENTS', 'BACKBEAT_BEATS', 'BACKBEAT_CLAIMS']);
  const pulse = resources.use(
    new TestPulse({
      connection: bus.connection,
      clusterId: CLUSTER,
      tempoBpm: 300,
      ...(signer && { signer }),
    }),
  );
  const task = await storeBrief(db);
  bus.serve(tasks.getTask, () => Promise.resolve(task));
  await bus.flush();
  return {
    natsUrl: nats.url,
    databaseUrl: database.url,
    bus,
    db,
    pulse,
    task,
    newBus,
    publishEvent: (contract, data) => publishEvent(bus, contract, data),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

const BODY = `A rocket that lands again.

## Goals
- Reach orbit
- Land again in one piece

## Acceptance
- It flies twice
`;

async function storeBrief(db: Kysely<Database>): Promise<tasks.TaskWithBody> {
  const task = taskWithBody({
    id: newId(),
    number: 1,
    repository: 'acme/rocket',
    title: 'Design Brief: Rocket',
    body: BODY,
    labels: ['chorus-entrypoint'],
    kind: 'brief',
  });
  await insertTask(db, task);
  return task;
}

async function publishEvent<Life extends { id: string; revision: number }>(
  bus: Bus,
  contract: EventContract,
  life: Life,
): Promise<void> {
  const event = cloudEventOf(contract, {
    id: newId(),
    subject: life.id,
    revision: life.revision,
    data: { ...life, change: { from: null, to: contract.happened, reason: 'test', by: 'test' } },
    time: new Date().toISOString(),
  });
  await bus.publishToStream(contract.subject.at({ id: life.id }), event, { id: event.id });
}

const CORE = ['product-manager', 'eng-lead', 'qa-lead'];

export function formingCouncil(taskId: string, roles: readonly string[] = CORE): councils.CouncilView {
  return councilView({
    id: newId(),
    task_id: taskId,
    core_agents: roles.map((role) => ({
      role,
      name: role,
      required: true,
      why: 'core role',
      status: 'open',
      agent_id: null,
      deployment_id: null,
      claimed_at: null,
    })),
    seat_deadline_at: new Date(Date.now() + 600_000).toISOString(),
  });
}

export function composedTeam(taskId: string, agentId: string): teams.TeamView {
  const deployment = { deployment_id: null, deployment_status: null };
  const member = { role: 'executor', agent_id: agentId, score: 1, ...deployment } as const;
  return teamView({ id: newId(), task_id: taskId, members: [{ ...member, reasons: [] }] });
}
