import { randomUUID } from 'node:crypto';
import { tasks, teams } from '@whoosh/contracts';
import { cloudEventOf, teamView } from '@whoosh/contracts/testing';
import { type GiteaPerson, until } from '@whoosh/testkit';
import { type IntakeEnvironment, REPO, untilInGitea } from './running-monitor.ts';

const PATH = `/repos/${REPO}`;

/** What people do in Gitea, and what they see of WHOOSH. */
export class Gestures {
  readonly #environment: IntakeEnvironment;

  constructor(environment: IntakeEnvironment) {
    this.#environment = environment;
  }

  async issue(fields: object = {}, author = this.#environment.dev): Promise<number> {
    return (await author.send<{ number: number }>('POST', `${PATH}/issues`, { title: 'Retry', ...fields }))
      .number;
  }

  /** Opens a pull request with one commit, which adds `a.txt`. */
  async pull(branch: string): Promise<{ number: number; head: string }> {
    const { dev } = this.#environment;
    const head = await dev.commit(REPO, { branch, files: { 'a.txt': `${branch}\n` } });
    return { number: (await dev.createPull(REPO, { head: branch, title: 'Mine' })).number, head };
  }

  /** Opens a pull request from another branch at the same commit, which is faster than a commit. */
  async pullLike(from: string, branch: string, author = this.#environment.dev): Promise<number> {
    await this.#environment.dev.send('POST', `${PATH}/branches`, {
      new_branch_name: branch,
      old_ref_name: from,
    });
    return (await author.createPull(REPO, { head: branch, title: 'Mine' })).number;
  }

  async say(number: number, body: string, author = this.#environment.dev): Promise<number> {
    return (await author.comment(REPO, number, body)).id;
  }

  async assign(number: number, assignees = ['whoosh'], by = this.#environment.dev): Promise<void> {
    await by.editIssue(REPO, number, { assignees });
  }

  async requestReview(
    number: number,
    reviewer = 'whoosh',
    by: GiteaPerson = this.#environment.dev,
  ): Promise<void> {
    await by.send('POST', `${PATH}/pulls/${number}/requested_reviewers`, { reviewers: [reviewer] });
  }

  async depend(number: number, index: number, { repo = 'orders', method = 'POST' } = {}): Promise<void> {
    await this.#environment.admin.send(method, `${PATH}/issues/${number}/dependencies`, {
      owner: 'acme',
      repo,
      index,
    });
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
    const bodies = (await this.#environment.dev.comments(REPO, number)).map(({ body }) => body);
    return bodies
      .filter((body) => body.includes('<!-- whoosh:'))
      .map((body) => body.replace(/\s*<!--.*/s, ''));
  }

  async untilSaid(number: number, text: string): Promise<void> {
    await untilInGitea(async () => (await this.said(number)).join().includes(text), {
      describe: `"${text}" on #${number}`,
    });
  }

  async reactions(target: number | { comment: number }): Promise<string[]> {
    const place = typeof target === 'number' ? target : `comments/${target.comment}`;
    const found = await this.#environment.dev.send<{ content: string }[] | null>(
      'GET',
      `${PATH}/issues/${place}/reactions`,
    );
    return (found ?? []).map(({ content }) => content);
  }

  async untilReaction(target: number | { comment: number }): Promise<void> {
    await untilInGitea(async () => (await this.reactions(target)).includes('eyes'), {
      describe: `a reaction on ${JSON.stringify(target)}`,
    });
  }

  /** Waits until the poll has seen all changes, and no check is planned for the next minute. */
  async settled(): Promise<void> {
    await this.#environment.untilPolled(4);
    const query = "select 1 from gesture_checks where due_at < now() + interval '1 min'";
    await until(async () => (await this.#environment.sql.query(query)).rowCount === 0, {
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
