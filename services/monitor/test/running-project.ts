import { randomUUID } from 'node:crypto';
import { type acceptance, briefs, type RequestOf, tasks, usage, work } from '@whoosh/contracts';
import { type GiteaPull, until } from '@whoosh/testkit';
import { type IntakeEnvironment, REPO, textsOf, untilInForge } from './running-monitor.ts';
import { PASSED, type QueuedPull, RunningQueue } from './running-queue.ts';
import { playTeam } from './running-team.ts';

const FOLDER = 'docs/kickoff/1-notes';
const WAIT = { timeoutMs: 60_000, everyMs: 50 };

export interface PlannedProject {
  /** The step `a` serves the criterion `A`, which passes once the file `a.txt` exists. The values are dependencies. */
  readonly steps: Readonly<Record<string, readonly string[]>>;
  /** Adds the criterion `P` to the first step. */
  readonly hasCriterionForPerson?: boolean;
}

/** Plays the agents of a brief whose plan is merged. The brief is issue 1. */
export class RunningProject extends RunningQueue {
  readonly #on: IntakeEnvironment;
  #briefId = '';
  #ids: string[] = [];

  constructor(on: IntakeEnvironment) {
    super(on);
    this.#on = on;
    const tokens = { input: 1, cache_read: 0, cache_write: 0, output: 1 };
    on.bus.serve(usage.usageSummary, async () => ({
      calls: 1,
      tokens,
      cost_usd: 1.5,
      items: [],
      budgets: [],
    }));
    this.playRun = async (commit) => ({ acceptance: await this.#test(commit) });
  }

  async openBrief(labels: readonly string[] = []): Promise<void> {
    const { bus, dev } = this.#on;
    await this.watch();
    await dev.createIssue(REPO, { title: 'Design Brief: Notes', labels: ['chorus-entrypoint', ...labels] });
    const find = async () => (await bus.call(tasks.listTasks, { limit: 1, kind: 'brief' })).items[0];
    this.#briefId = (await until(find, WAIT)).id;
  }

  /** Stores what the planning leaves behind. */
  async mergePlan({ steps, hasCriterionForPerson = false }: PlannedProject): Promise<void> {
    const { sql } = this.#on;
    const ids = (this.#ids = Object.keys(steps));
    const forPerson = hasCriterionForPerson ? [{ id: 'P', text: 'It reads well.', by_person: true }] : [];
    const documents = {
      'kickoff-manifest.json': {
        criteria: [...ids.map((id) => ({ id: id.toUpperCase(), text: `It has ${id}.` })), ...forPerson],
      },
      'scaffold-plan.yaml': {
        steps: ids.map((id, at) => ({
          id,
          title: `Build ${id}`,
          description: `Write ${id}.txt.`,
          depends_on: steps[id],
          criteria: [id.toUpperCase(), ...(at === 0 ? forPerson.map((each) => each.id) : [])],
        })),
      },
      'gate-tests.yaml': {
        tests: ids.map((id) => ({ criterion: id.toUpperCase(), run: `test -f ${id}.txt` })),
      },
    };
    await this.pushToBase(
      Object.fromEntries(
        Object.entries(documents).map(([name, value]) => [
          `${FOLDER}/${name}`,
          JSON.stringify(value, null, 1),
        ]),
      ),
    );
    const values = [randomUUID(), this.#briefId];
    await sql.query('update briefs set folder = $1', [FOLDER]);
    await sql.query(
      `insert into councils (id, task_id, attempt, project_name, title, strategy, status, seat_deadline_at, created_at, updated_at)
       values ($1, $2, 1, 'p', 't', 'k', 'completed', now(), now(), now())`,
      values,
    );
    await sql.query(
      `insert into kickoffs (council_id, task_id, attempt, branch, base_branch, plan_path, pull_request, merged_at, created_at)
       values ($1, $2, 1, 'whoosh/1-kickoff', 'main', '${FOLDER}/scaffold-plan.yaml', 999, now(), now())`,
      values,
    );
    await this.makeDue();
  }

  /** Without a webhook, only the next regular reconciliation would notice a push. */
  async makeDue(): Promise<void> {
    await this.#on.sql.query("update briefs set due_at = date_trunc('milliseconds', now())");
  }

  async untilBrief<Found>(find: (brief: briefs.BriefView) => Found | Promise<Found>) {
    let brief: briefs.BriefView | undefined;
    const read = async () => {
      brief = await this.#on.bus.call(briefs.getBrief, { id: this.#briefId }).catch(() => undefined);
      return brief && (await find(brief));
    };
    return until(read, { ...WAIT, describe: () => `${String(find)} in ${JSON.stringify(brief, null, 1)}` });
  }

  untilNeed(text: string): Promise<briefs.BriefView> {
    return this.untilBrief((brief) => brief.needs.some((need) => need.includes(text)) && brief);
  }

  untilStep(id: string, status: briefs.StepView['status']): Promise<briefs.StepView> {
    return this.untilBrief(({ steps }) => steps.find((step) => step.id === id && step.status === status));
  }

  async untilStarted(id: string): Promise<tasks.TaskView> {
    const { task_id: taskId } = await this.untilStep(id, 'in_work');
    const read = async () => {
      const task = await this.#on.bus.call(tasks.getTask, { id: taskId! });
      return task.branch != null && task;
    };
    return until(read, WAIT);
  }

  /** Returns when its pull request exists. */
  async build(
    id: string,
    files: Record<string, string> = { [`${id}.txt`]: id },
    isIdle = true,
  ): Promise<QueuedPull> {
    const { bus, forge } = this.#on;
    const task = await this.untilStarted(id);
    const { branch, base_branch: base } = await bus.call(work.getWork, { id: task.id });
    const bot = forge.as('whoosh');
    await bot.createBranch(REPO, branch, base);
    const head = await bot.commit(REPO, { branch, files });
    const result = { outcome: 'done', head, checks: [PASSED], has_checks: true } as const;
    await this.submit(task, { ...result, checks: [PASSED], acceptance: await this.#test(head) }, isIdle);
    const pull = await until(async () => (await bus.call(tasks.getTask, { id: task.id })).pull_request, WAIT);
    return { task, number: pull.number, branch, head };
  }

  /** Plays a trial that finds all criteria met. Null reports nothing. */
  async tryProduct(id: string, gaps: acceptance.Gap[] | null = []): Promise<tasks.TaskView> {
    const task = await this.untilStarted(id);
    const { base_branch: base } = await this.#on.bus.call(work.getWork, { id: task.id });
    const criteria = this.#ids.map(
      (each) => ({ criterion: each.toUpperCase(), verdict: 'met', evidence: `Ran ${each}.` }) as const,
    );
    const commit = await this.tipOf(base);
    await this.submit(task, gaps === null ? { outcome: 'failed' } : { trial: { commit, criteria, gaps } });
    return task;
  }

  async submit(
    task: tasks.TaskView,
    result: Partial<RequestOf<typeof work.submitResult>>,
    isIdle = true,
  ): Promise<void> {
    const { round = 1, feedback = 0 } = result;
    const common = { id: task.id, attempt: task.attempt, round, feedback, agent: 'claude', summary: 'Done.' };
    const nothing = {
      outcome: 'no_change' as const,
      head: null,
      notices: [],
      answers: [],
      checks: [],
      has_checks: false,
    };
    const { assigned_team_id: team } = await this.#on.bus.call(tasks.getTask, { id: task.id });
    const principal = this.seated({
      task_id: task.id,
      round,
      role: 'executor',
      ...(team && { owner_id: team }),
    });
    await this.#on.bus.call(work.submitResult, { ...common, ...nothing, ...result }, { principal });
    await playTeam(this.#on, task, { round, feedback, status: isIdle ? 'in_review' : 'working' });
  }

  async tipOf(branch: string): Promise<string> {
    return (await this.#on.dev.tipOf(REPO, branch))!;
  }

  /** A request of the maintainer, below the path of the repository, in a test `ON_GITEA`. */
  send<Reply = GiteaPull>(method: string, path: string, body?: unknown): Promise<Reply> {
    return this.#on.gitea.as('dev').send(method, `/repos/${REPO}/${path}`, body);
  }

  untilComment(number: number, text: string): Promise<string> {
    let bodies: string[] = [];
    const find = async () => {
      bodies = textsOf(await this.#on.dev.comments(REPO, number));
      return bodies.find((body) => body.includes(text));
    };
    return untilInForge(find, {
      timeoutMs: WAIT.timeoutMs,
      describe: () => `"${text}" in ${bodies.join('\n---\n')}`,
    });
  }

  async #test(commit: string): Promise<acceptance.CriterionResult[]> {
    const files = await this.#on.dev.paths(REPO, commit);
    return this.#ids.map((id) => {
      const passes = files.includes(`${id}.txt`);
      return {
        criterion: id.toUpperCase(),
        status: passes ? 'passed' : 'failed',
        output: passes ? '' : `No ${id}.txt`,
      };
    });
  }
}
