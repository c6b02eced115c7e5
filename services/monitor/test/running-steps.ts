import { randomUUID } from 'node:crypto';
import { briefs, type RequestOf, tasks, usage, work } from '@whoosh/contracts';
import { type GiteaIssue, until } from '@whoosh/testkit';
import { REPO } from './running-monitor.ts';
import { type WorkEnvironment } from './running-work.ts';

export const FOLDER = 'docs/kickoff/1-links';
export const PLAN_FILE = `${FOLDER}/scaffold-plan.yaml`;
export const MAKE_DUE = "update briefs set due_at = date_trunc('milliseconds', now())";

export interface PlayedProject {
  /** What the orchestrator reports. */
  budget: usage.ProjectBudget;
  readonly councilId: string;
  readonly id: string;
  brief(): Promise<briefs.BriefView>;
  /** Waits until the steps have these statuses, by their ids. */
  untilSteps(statuses: Readonly<Record<string, string>>): Promise<void>;
  task(step: string): Promise<tasks.TaskView>;
  issue(step: string): Promise<GiteaIssue>;
  submit(step: string, result: Partial<RequestOf<typeof work.submitResult>>): Promise<void>;
  /** Returns the number of its pull request, which is ready. */
  build(step: string): Promise<number>;
  close(step: string): Promise<void>;
}

/** A step is `id`, or `id:dependency,dependency`. The first one serves the criterion. */
export function planText(
  steps: readonly string[],
  descriptions: Readonly<Record<string, string>> = {},
): string {
  const read = steps.map((step, at) => {
    const [id = '', on] = step.split(':');
    const description = descriptions[id] ?? `Write ${id}.txt.`;
    return {
      id,
      title: `Step ${id}`,
      description,
      depends_on: on?.split(',') ?? [],
      criteria: at ? [] : ['C1'],
    };
  });
  return JSON.stringify({ steps: read });
}

/** Issue 1 is a brief whose council has completed, and pull request 2 has these files. `beforeItIsDue` can add rows. */
export async function mergePlan(
  on: WorkEnvironment,
  files: Readonly<Record<string, string>>,
  beforeItIsDue: (councilId: string) => Promise<void> | void = () => {},
): Promise<PlayedProject> {
  const { bus, dev, forge, sql } = on.environment;
  const tokens = { input: 1, cache_read: 0, cache_write: 0, output: 1 };
  const spent = { calls: 1, tokens, cost_usd: 1, items: [], budgets: [] };
  const played = { budget: { spent_usd: 1, reserved_usd: 0, limit_usd: 50, is_used_up: false } };
  bus.serve(usage.usageSummary, async () => ({ ...spent, project_budget: played.budget }));
  await dev.createIssue(REPO, {
    title: 'Design Brief: Links',
    body: 'Shorten links.',
    labels: ['chorus-entrypoint'],
  });
  const manifest = JSON.stringify({ criteria: [{ id: 'C1', text: 'A link can be added' }] });
  const documents = {
    [`${FOLDER}/kickoff-manifest.json`]: manifest,
    [`${FOLDER}/seminal-decision-record.md`]: 'Use SQLite.',
  };
  const head = 'whoosh/1-kickoff';
  await forge.as('whoosh').commit(REPO, { branch: head, files: { ...documents, ...files } });
  await forge.as('whoosh').createPull(REPO, { head, title: 'Plan for Links' });
  await dev.merge(REPO, 2);
  const { id } = await until(on.task, { describe: 'the brief' });
  const councilId = randomUUID();
  await sql.query(
    `insert into kickoffs (council_id, task_id, attempt, branch, base_branch, plan_path, pull_request, merged_at, created_at)
     values ($1, $2, 1, $3, 'main', $4, 2, now(), now())`,
    [councilId, id, head, Object.keys(files)[0]],
  );
  await beforeItIsDue(councilId);
  await sql.query(MAKE_DUE);
  return Object.assign(played, { councilId, id }, playSteps(on, id));
}

function playSteps(on: WorkEnvironment, id: string): Omit<PlayedProject, 'budget' | 'councilId' | 'id'> {
  const { bus } = on.environment;
  const brief = () => bus.call(briefs.getBrief, { id });
  const task = async (step: string) =>
    bus.call(tasks.getTask, { id: (await brief()).steps.find((each) => each.id === step)!.task_id! });
  const submit: PlayedProject['submit'] = async (step, result) => {
    const of = await task(step);
    const { round = 1, feedback = 0 } = result;
    const nothing = { notices: [], checks: [], has_checks: false, answers: [], head: null };
    const common = {
      id: of.id,
      attempt: of.attempt,
      round,
      feedback,
      agent: 'claude',
      summary: `Adds ${step}.txt.`,
    };
    const principal = on.agentFor(of, round);
    await bus.call(work.submitResult, { ...common, ...nothing, outcome: 'done', ...result }, { principal });
    await on.team({ round, feedback }, of);
  };
  return {
    brief,
    task,
    submit,
    async untilSteps(statuses) {
      let seen: briefs.StepView[] = [];
      const isReached = async () => {
        seen = (await brief().catch(() => undefined))?.steps ?? [];
        return Object.entries(statuses).every(([step, status]) =>
          seen.some((each) => each.id === step && each.status === status && each.task_id !== null),
        );
      };
      await until(isReached, { everyMs: 50 }).catch((cause: unknown) => {
        throw new Error(`Wanted ${JSON.stringify(statuses)}, got ${JSON.stringify(seen)}`, { cause });
      });
    },
    issue: async (step) => on.dev.issue(REPO, (await task(step)).number!),
    async build(step) {
      const commit = { branch: (await task(step)).branch!, files: { [`${step}.txt`]: step } };
      await submit(step, { head: await on.environment.forge.as('whoosh').commit(REPO, commit) });
      const ready = async () => {
        const { pull_request: pull } = await task(step);
        return pull?.state === 'open' && pull.number;
      };
      return until(ready, { describe: `the pull request of ${step}` });
    },
    close: async (step) =>
      void (await on.dev.editIssue(REPO, (await task(step)).number!, { state: 'closed' })),
  };
}
