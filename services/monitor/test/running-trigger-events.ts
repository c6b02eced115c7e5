import { randomUUID } from 'node:crypto';
import { tasks, teams } from '@whoosh/contracts';
import { cloudEventOf, teamView } from '@whoosh/contracts/testing';
import { until } from '@whoosh/testkit';
import { type IntakeEnvironment, REPO, textsOf, untilInForge } from './running-monitor.ts';

/** What people do in the forge, and what they see of WHOOSH. */
export class TriggerEvents {
  readonly #environment: IntakeEnvironment;

  constructor(environment: IntakeEnvironment) {
    this.#environment = environment;
  }

  async issue(fields: object = {}, author = this.#environment.dev): Promise<number> {
    return (await author.createIssue(REPO, { title: 'Retry', ...fields })).number;
  }

  /** Opens a pull request with one commit, which adds `a.txt`. */
  async pull(branch: string): Promise<{ number: number; head: string }> {
    const { dev } = this.#environment;
    const head = await dev.commit(REPO, { branch, files: { 'a.txt': `${branch}\n` } });
    return { number: (await dev.createPull(REPO, { head: branch, title: 'Mine' })).number, head };
  }

  /** Opens a pull request from another branch at the same commit, which is faster than a commit. */
  async pullLike(from: string, branch: string, author = this.#environment.dev): Promise<number> {
    await this.#environment.dev.createBranch(REPO, branch, from);
    return (await author.createPull(REPO, { head: branch, title: 'Mine' })).number;
  }

  async say(number: number, body: string, author = this.#environment.dev): Promise<number> {
    return (await author.comment(REPO, number, body)).id;
  }

  async assign(number: number, assignees = ['whoosh'], by = this.#environment.dev): Promise<void> {
    await by.editIssue(REPO, number, { assignees });
  }

  async requestReview(number: number, reviewer = 'whoosh', by = this.#environment.dev): Promise<void> {
    await by.requestReview(REPO, number, reviewer);
  }

  async depend(number: number, index: number, { repo = 'orders', method = 'POST' } = {}): Promise<void> {
    const environment = this.#environment;
    if (repo === 'orders') return environment.admin.setBlocker(REPO, number, index, method === 'POST');
    const path = `/repos/${REPO}/issues/${number}/dependencies`;
    await environment.gitea.admin.send(method, path, { owner: 'acme', repo, index });
  }

  async task(number: number): Promise<tasks.TaskView | undefined> {
    const { items } = await this.#environment.bus.call(tasks.listTasks, { limit: 5, number });
    return items.find(({ repository }) => repository === REPO);
  }

  /** Waits for the work of this attempt, and returns its task and its request. */
  async started(number: number, attempt = 1): Promise<tasks.TaskView & { request: tasks.TaskRequest }> {
    const task = await this.until(number, (each) => each.kind === 'work' && each.attempt === attempt);
    const query = 'select request from task_attempts where task_id = $1 and attempt = $2';
    const { rows } = await this.#environment.sql.query<{ request: tasks.TaskRequest }>(query, [
      task.id,
      attempt,
    ]);
    return { ...task, request: rows[0]!.request };
  }

  until(number: number, isWanted: (task: tasks.TaskView) => boolean): Promise<tasks.TaskView> {
    const find = async () => {
      const task = await this.task(number);
      return task !== undefined && isWanted(task) && task;
    };
    return until(find, { everyMs: 50, describe: `#${number}: ${String(isWanted)}` });
  }

  /** The comments of WHOOSH, without their markers. */
  async said(number: number): Promise<string[]> {
    const bodies = textsOf(await this.#environment.dev.comments(REPO, number));
    return bodies
      .filter((body) => body.includes('<!-- whoosh:'))
      .map((body) => body.replace(/\s*<!--.*/s, ''));
  }

  async untilSaid(number: number, text: string): Promise<void> {
    await untilInForge(async () => (await this.said(number)).join().includes(text), {
      describe: `"${text}" on #${number}`,
    });
  }

  reactions(target: number | { comment: number }): Promise<string[]> {
    return this.#environment.dev.reactions(REPO, typeof target === 'number' ? { issue: target } : target);
  }

  async untilReaction(target: number | { comment: number }): Promise<void> {
    await untilInForge(async () => (await this.reactions(target)).includes('eyes'), {
      describe: `a reaction on ${JSON.stringify(target)}`,
    });
  }

  /** Waits until the poll has seen all changes, and no check is planned for the next minute. */
  async settled(): Promise<void> {
    await this.#environment.untilPolled(4);
    const query = 'select 1 from gesture_checks where due_at < $1';
    const { sql, clock } = this.#environment;
    await until(async () => (await sql.query(query, [new Date(clock.now() + 60_000)])).rowCount === 0, {
      everyMs: 50,
      describe: 'all checks',
    });
  }

  /** Lets the team of the present attempt end, as the composer would. Returns the team. */
  async end(
    number: number,
    status: 'completed' | 'cancelled' | 'failed' = 'completed',
  ): Promise<teams.TeamView> {
    const { sql, bus } = this.#environment;
    const { id: taskId, attempt } = (await this.task(number))!;
    const id = randomUUID();
    await sql.query(
      "insert into teams (id, task_id, attempt, name, strategy, status, confidence, classification, created_at, updated_at) values ($1, $2, $3, 't', 'minimal_viable', $4, 1, '{}', now(), now())",
      [id, taskId, attempt, status],
    );
    const team = teamView({ id, task_id: taskId, attempt, status });
    const data = { ...team, change: { from: 'working', to: status, reason: 'test', by: 'test' } };
    const event = cloudEventOf(teams.teamChanged, { id: randomUUID(), subject: id, data });
    await bus.publishToStream(teams.teamChanged.subject.at({ id }), event, { id: event.id });
    await this.until(number, (task) => task.assigned_team_id === id || task.attempt > attempt);
    return team;
  }
}
