import { agents, environments, type RequestOf, secrets, tasks, upkeep, work } from '@whoosh/contracts';
import { agentSeat } from '@whoosh/contracts/testing';
import { until } from '@whoosh/testkit';
import { type MonitorTestOptions } from './monitor-options.ts';
import { type IntakeEnvironment, openIntakeEnvironment, REPO } from './running-monitor.ts';
import { deploymentOf } from './running-queue.ts';
import { playTeam } from './running-team.ts';

type Result = Partial<RequestOf<typeof work.submitResult>>;

/** Plays the orchestrator, the teams and the agent hosts around a monitor with upkeep. */
export class RunningUpkeep implements AsyncDisposable {
  readonly on: IntakeEnvironment;
  readonly conditions = { is_isolated: true, budget: { spent_usd: 0, limit_usd: 20 } };
  /** What the hosts of runs were asked, and what they find. Undefined: the host fails. */
  readonly orders: upkeep.BreakageOrder[] = [];
  finding: upkeep.Breakage | undefined;
  /** The same for the heads of pull requests. */
  readonly heads: environments.RunHead[] = [];
  pullReport: Partial<environments.RunReport> | undefined = {};
  /** The host of a search for untested changes waits for this. */
  searchReport = Promise.withResolvers<Partial<environments.RunReport>>();
  readonly #resources = new AsyncDisposableStack();
  readonly #seats = new Map<string, agents.AgentSeat>();
  #id = '';

  private constructor(on: IntakeEnvironment) {
    this.on = this.#resources.use(on);
    const started = new Set<string>();
    on.bus.serve(agents.getSeat, async ({ id }) => this.#seats.get(id)!);
    on.bus.serve(upkeep.getConditions, async () => this.conditions);
    on.bus.serve(environments.deployRun, async ({ run_id: id, project, is_wanted: isWanted }) => {
      if (isWanted && !started.has(id)) void this.#host(id).catch(() => started.delete(id));
      started.add(id);
      return deploymentOf(id, project);
    });
  }

  static async open(rules: string, options: MonitorTestOptions = {}): Promise<RunningUpkeep> {
    const running = new RunningUpkeep(await openIntakeEnvironment());
    await running.setRules(rules);
    await running.startMonitor(options);
    running.#id = await running.on.addRepository();
    return running;
  }

  async startMonitor(options: MonitorTestOptions = {}) {
    const usual = { upkeep: 'on', checkIntervalMs: 2_000, pollIntervalMs: 2_000 } as const;
    return this.#resources.use(await this.on.startMonitor({ ...usual, ...options }));
  }

  setRules(rules: string): Promise<string> {
    return this.on.dev.commit(REPO, { branch: 'main', files: { '.whoosh.yaml': `upkeep: {${rules}}\n` } });
  }

  /** A person commits to the default branch, and CI reports. */
  async push(ci?: 'success' | 'failure'): Promise<string> {
    const commit = await this.on.dev.commit(REPO, { branch: 'main', files: { file: crypto.randomUUID() } });
    if (ci !== undefined) await this.on.dev.setStatus(REPO, commit, 'ci', ci);
    return commit;
  }

  async addUser(login: string) {
    await this.on.forge.createUser(login);
    await this.on.admin.addCollaborator(REPO, login);
    return this.on.forge.as(login);
  }

  overview(): Promise<upkeep.Overview> {
    return this.on.bus.call(upkeep.listSources, {});
  }

  async until(name: string, isWanted: (source: upkeep.SourceView) => unknown): Promise<upkeep.SourceView> {
    let source: upkeep.SourceView | undefined;
    const read = async () => {
      source = (await this.overview()).items.find((each) => each.name === name);
      return source !== undefined && Boolean(isWanted(source)) && source;
    };
    return await until(read, { describe: () => `${String(isWanted)} for ${JSON.stringify(source)}` });
  }

  control(source: string, action: upkeep.Action): Promise<upkeep.SourceView> {
    const principal = { kind: 'user', id: 'ada', role: 'admin' } as const;
    return this.on.bus.call(upkeep.controlSource, { repository_id: this.#id, source, action }, { principal });
  }

  async storeSecret(name: string): Promise<void> {
    const principal = { kind: 'user', id: 'ada', role: 'admin' } as const;
    await this.on.bus.call(
      secrets.setSecret,
      { id: this.#id, name, value: crypto.randomUUID() },
      { principal },
    );
  }

  /** Lets this time pass at once, and waits until upkeep has looked at everything again. */
  async pass(ms = 0): Promise<void> {
    const { clock, sql } = this.on;
    clock.advance(ms);
    const now = new Date(clock.now());
    await sql.query('update upkeep_repositories set due_at = $1, hints = hints + 1', [now]);
    // A webhook moves the time to its own arrival. Only a reconciliation moves it into the future.
    const isDone = async () => {
      const planned = 'select due_at from upkeep_repositories where failures = 0';
      const { rows } = await sql.query<{ due_at: Date | null }>(planned);
      return rows.some(({ due_at: dueAt }) => (dueAt?.getTime() ?? Infinity) > clock.now());
    };
    await until(isDone, { describe: 'a reconciliation' });
  }

  async tasks(): Promise<tasks.TaskView[]> {
    return (await this.on.bus.call(tasks.listTasks, { limit: 50 })).items;
  }

  /** Does the work of the agent of this source's task. Returns what the agent was told. */
  async work(name: string, result: Result): Promise<work.TaskWork> {
    const { bus, forge } = this.on;
    const { last_run: run } = await this.until(name, ({ last_run: last }) => last?.task_id && !last.result);
    const task = (await this.tasks()).find(({ id }) => id === run!.task_id)!;
    await playTeam(this.on, task, { round: 1, status: 'working' });
    const told = await bus.call(work.getWork, { id: task.id });
    const { assigned_team_id: team } = await bus.call(tasks.getTask, { id: task.id });
    const principal = this.#seat({ task_id: task.id, round: 1, role: 'executor', owner_id: team! });
    const files = { [crypto.randomUUID()]: 'text' };
    const isDone = (result.outcome ?? 'done') === 'done';
    const head = isDone ? await forge.as('whoosh').commit(REPO, { branch: task.branch!, files }) : null;
    const nothing = { notices: [], checks: [], has_checks: false, answers: [], feedback: 0 };
    const round = { id: task.id, attempt: task.attempt, round: 1, agent: 'claude', summary: 'Done.' };
    await bus.call(
      work.submitResult,
      { ...round, ...nothing, outcome: 'done', head, ...result },
      { principal },
    );
    await playTeam(this.on, task, { round: 1 });
    await this.until(name, ({ last_run: last }) => (isDone ? last?.pull_request : last?.result));
    return told;
  }

  #seat(seat: Parameters<typeof agentSeat>[0]) {
    const id = crypto.randomUUID();
    this.#seats.set(id, agentSeat(seat));
    return { kind: 'agent', id: 'agent', role: 'agent', deployment_id: id, generation: 1 } as const;
  }

  async #host(id: string): Promise<void> {
    const { bus } = this.on;
    const principal = { ...this.#seat({ owner_kind: 'run', owner_id: id, task_id: null }), run_id: id };
    const { head } = await bus.call(environments.getRunWork, { id }, { principal });
    if (head?.breakage) this.orders.push(head.breakage);
    if (head?.pull) this.heads.push(head);
    const ofPull = head?.search ? await this.searchReport.promise : this.pullReport;
    const found = head?.pull ? ofPull : this.finding && { breakage: this.finding };
    const empty = {
      has_rules_file: true,
      recognised: [],
      steps: [],
      checks: [],
      notices: [],
      proposed_file: null,
    };
    const report = found && { ...empty, branch: 'main', commit: head!.commit, ...found };
    const result = { outcome: 'failed', reason: 'The disk is full.', report: report ?? null } as const;
    await bus.call(environments.submitRun, { id, ...result }, { principal });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }
}
