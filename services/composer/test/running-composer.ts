/** Starts composers with their own NATS server and database. The test takes the place of the other services. */
import { randomUUID } from 'node:crypto';
import { readEnv, Secret } from '@whoosh/lifecycle/config';
import { agents, CallError, deployments, type Principal, tasks, teams } from '@whoosh/contracts';
import { agentView, deploymentView, taskWithBody } from '@whoosh/contracts/testing';
import { newId } from '@whoosh/lifecycle';
import {
  connectTestBus,
  FakeServices,
  openTestEnvironment,
  openTestDatabase,
  type TestEnvironment,
} from '@whoosh/outbox/testing';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog } from '@whoosh/testkit';
import { startComposer } from '../src/composer.ts';
import { ComposerEnv, composerSettings } from '../src/config.ts';

export interface RunningOptions {
  readonly instances?: number;
  readonly env?: Readonly<Record<string, string>>;
  /** False: no service serves `agent.list` until {@link RunningComposer.serveAgentList}. */
  readonly hasOrchestrator?: boolean;
}

export const ADMIN: Principal = { kind: 'user', id: 'root', role: 'admin' };

export class RunningComposer extends FakeServices<teams.TeamView> {
  /** The agents that `agent.list` returns. */
  readonly agents: agents.AgentView[] = [];
  /** The deployments that `deployment.get` returns. */
  readonly deployments = new Map<string, deployments.DeploymentView>();
  readonly #options: RunningOptions;

  private constructor(environment: TestEnvironment, options: RunningOptions) {
    super(environment, { noun: 'team', list: teams.listTeams });
    this.#options = options;
  }

  /** With `databaseUrl`, two environments with their own NATS servers share one database. */
  static async start(options: RunningOptions = {}, databaseUrl?: string): Promise<RunningComposer> {
    const streams = ['WHOOSH_EVENTS'] as const;
    const running = new RunningComposer(
      await openTestEnvironment({ service: 'other-services', streams, databaseUrl }),
      options,
    );
    if (options.hasOrchestrator ?? true) await running.serveAgentList();
    await running.bus.flush();
    for (let at = 0; at < (options.instances ?? 1); at += 1) {
      running.resources.use(await running.startService());
    }
    return running;
  }

  /** Serves `agent.list` with two agents per page, so that the service has to read several pages. */
  async serveAgentList(): Promise<void> {
    this.bus.serve(deployments.getDeployment, ({ id }) => {
      const found = this.deployments.get(id);
      if (found === undefined) throw new CallError('not_found', `There is no deployment ${id}.`);
      return Promise.resolve(found);
    });
    this.bus.serve(agents.listAgents, async ({ cursor, source, accepts_assignments: accepts }) => {
      const from = Number(cursor ?? 0);
      const all = this.agents.filter(
        (agent) =>
          (source === undefined || agent.source === source) &&
          (accepts === undefined || (agent.accepts_assignments ?? false) === accepts),
      );
      const next = from + 2 < all.length ? String(from + 2) : null;
      return { items: all.slice(from, from + 2), next_cursor: next, discovered_count: all.length };
    });
    await this.bus.flush();
  }

  async startService(): Promise<AsyncDisposable> {
    await using resources = new AsyncDisposableStack();
    const registry = newRegistry('composer');
    const db = openTestDatabase(this.databaseUrl);
    resources.defer(() => db.destroy());
    const bus = resources.use(await connectTestBus(this.natsUrl, 'composer'));
    const env = readEnv(ComposerEnv, { WHOOSH_COMPOSER_RETRY_INTERVAL: '1h', ...this.#options.env });
    const service = await startComposer({
      bus,
      db,
      databaseUrl: new Secret(this.databaseUrl),
      settings: composerSettings(env),
      instance: randomUUID(),
      log: quietLog(),
      registry,
    });
    resources.use(service);
    return resources.move();
  }

  /** Stores a task as monitor does, without its event. */
  async task(more: Partial<tasks.TaskWithBody> = {}): Promise<tasks.TaskWithBody> {
    return await this.storeTask(
      taskWithBody({
        id: newId(),
        repository: 'acme/shop',
        number: 7,
        title: 'Add a CSV export in TypeScript',
        body: 'Rows come from Postgres.',
        labels: ['bzzz-task', 'enhancement'],
        ...more,
      }),
    );
  }

  /** Adds a profile, without its event. */
  async profile(
    name: string,
    capabilities: string[] = ['*'],
    more: Partial<agents.AgentView> = {},
  ): Promise<agents.AgentView> {
    const agent = agentView({
      id: newId(),
      agent_id: `profile:${name}`,
      source: 'profile',
      capabilities,
      ...more,
    });
    await this.storeAgent(agent);
    this.agents.push(agent);
    return agent;
  }

  /** Publishes that the task was opened, and waits for its team. */
  async team(task: tasks.TaskWithBody): Promise<teams.TeamView> {
    await this.publishTaskEvent(tasks.taskOpened, task);
    return await this.until(task.id, () => true);
  }
}

/** The deployment of an agent for the current round, as the orchestrator publishes it. */
export function deploymentOf(
  team: teams.TeamView,
  more: Partial<deployments.DeploymentView> = {},
): deployments.DeploymentView {
  const { id: owner_id, task_id, project_name: project, round } = team;
  const { role = 'executor', number: slot = 1 } = round ?? {};
  return deploymentView({ id: newId(), owner_kind: 'team', owner_id, task_id, project, role, slot, ...more });
}
