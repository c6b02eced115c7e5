/**
 * Kills the orchestrator with SIGKILL at seeded points of its work and starts it again. Afterwards each deployment has exactly one
 * agent, and its row can be replayed from the stored inputs. Both runtimes use this test.
 */
import { newPrivateKey } from '@whoosh/beat-signatures';
import { Random } from '@whoosh/stdx';
import { until } from '@whoosh/testkit';
import { expect } from 'vitest';
import {
  type Deployment,
  type DeploymentInput,
  stepDeployment,
} from '../src/deployments/domain/deployment.ts';
import { type OrchestratorProcess, startOrchestratorProcess } from './orchestrator-process.ts';
import { startTestGateway } from './test-gateway.ts';
import { ScriptedCouncil } from './scripted-council.ts';
import { startTestEnvironment, type TestEnvironment } from './test-environment.ts';

/** The agents as they really run, whatever the orchestrator knows about them. */
export interface AgentsUnderTest extends AsyncDisposable {
  /** Variables of the orchestrator that select the runtime. */
  readonly variables: Readonly<Record<string, string>>;
  /** `<deployment>.<generation>` of each running agent. An agent that runs twice is there twice. */
  running(orchestrator: OrchestratorProcess): Promise<string[]>;
  /** Grows with everything that the orchestrator makes outside of the database, so that kills also happen in between. */
  countMade(orchestrator: OrchestratorProcess): Promise<number>;
  /** What must not stay after the last agent. */
  leftovers(orchestrator: OrchestratorProcess): Promise<string[]>;
}

export interface CrashOptions {
  readonly seed: number;
  readonly killsStarting: number;
  readonly killsStopping: number;
  /** From the last start of the orchestrator until the agents match the deployments. */
  readonly convergedWithinMs: number;
  open(environment: TestEnvironment, gatewayUrl: string): Promise<AgentsUnderTest>;
}

const STEPS_BETWEEN_MAX = 4;
const HEALTHY_WITHIN_MS = 180_000;

export async function testKills({
  seed,
  killsStarting,
  killsStopping,
  convergedWithinMs: timeoutMs,
  open,
}: CrashOptions): Promise<void> {
  const random = new Random(seed);
  await using environment = await startTestEnvironment();
  await using gateway = await startTestGateway(await environment.newBus('gateway'));
  await using agents = await open(environment, gateway.url);
  await using orchestrator = await startOrchestratorProcess(environment, gateway.url, {
    WHOOSH_AGENT_VOUCHER_KEY: newPrivateKey(),
    ...agents.variables,
  });
  const council = new ScriptedCouncil(environment, { refusals: Number.MAX_SAFE_INTEGER });
  environment.pulse.start();
  await council.open(await environment.newBus('council'));
  const running = async () => (await agents.running(orchestrator)).toSorted();

  const isHealthy = async () => (await statuses(environment)).join() === 'healthy,healthy,healthy';
  for (let kill = 0; kill < killsStarting; kill += 1) await killWithin(isHealthy);
  orchestrator.start();
  const matches = async () => (await running()).join() === (await wantedRefs(environment)).join();
  await until(matches, { timeoutMs, describe: 'one agent per deployment' });
  // Their first StatusClaims depend on the speed of the machine.
  await until(isHealthy, { timeoutMs: HEALTHY_WITHIN_MS, describe: 'three healthy deployments' });
  // A replaced agent needs a moment to stop.
  await until(matches, { timeoutMs, describe: 'still one agent per deployment' });

  await council.cancel();
  const isRemoved = async () => (await statuses(environment)).join() === 'removed,removed,removed';
  for (let kill = 0; kill < killsStopping; kill += 1) {
    await orchestrator.kill('SIGKILL');
    await killWithin(isRemoved);
  }
  orchestrator.start();
  await until(isRemoved, { timeoutMs, describe: 'three removed deployments' });
  await until(async () => (await running()).length === 0, { timeoutMs, describe: 'no agent' });
  expect(await agents.leftovers(orchestrator)).toEqual([]);
  await expectReplayable(environment);
  expect(await environment.db.selectFrom('deployments').select('id').execute()).toHaveLength(3);

  /** Starts the service, and kills it after some more steps or when there is nothing left to do. */
  async function killWithin(isDone: () => Promise<boolean>): Promise<void> {
    const target = (await progress()) + random.int(1, STEPS_BETWEEN_MAX);
    orchestrator.start();
    await until(async () => (await progress()) >= target || (await isDone()), {
      timeoutMs,
      everyMs: 1,
      describe: `step ${target}`,
    });
    await orchestrator.kill('SIGKILL');
    const left = await running();
    expect(new Set(left).size).toBe(left.length);
  }

  async function progress(): Promise<number> {
    const { count } = await environment.db
      .selectFrom('orchestrator_history')
      .select((eb) => eb.fn.countAll<string>().as('count'))
      .executeTakeFirstOrThrow();
    return Number(count) + (await agents.countMade(orchestrator));
  }
}

async function statuses(environment: TestEnvironment): Promise<string[]> {
  const rows = await environment.db.selectFrom('deployments').select('status').execute();
  return rows.map(({ status }) => status);
}

async function wantedRefs(environment: TestEnvironment): Promise<string[]> {
  const rows = await environment.db.selectFrom('deployments').select(['id', 'generation']).execute();
  return rows.map(({ id, generation }) => `${id}.${generation}`).toSorted();
}

/** The stored inputs, applied in order, give the row again. */
async function expectReplayable(environment: TestEnvironment): Promise<void> {
  const rows = await environment.db.selectFrom('deployments').selectAll().execute();
  for (const row of rows) {
    const history = await environment.db
      .selectFrom('orchestrator_history')
      .select(['revision', 'input', 'to_state'])
      .where('life_id', '=', row.id)
      .orderBy('revision')
      .execute();
    expect(history.map(({ revision }) => revision)).toEqual(history.map((_, at) => at + 1));
    const inputs = history.map(({ input }) => input as unknown);
    const replayed = (inputs as DeploymentInput[]).reduce<Deployment | undefined>(
      (deployment, input) => stepDeployment(deployment, input).state,
      undefined,
    );
    expect(replayed).toMatchObject({
      status: row.status,
      attempt: row.attempt,
      generation: row.generation,
      revision: row.revision,
      desired: row.desired,
      joinTokenSha256: row.join_token_sha256,
    });
  }
}
