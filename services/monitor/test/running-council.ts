import { randomUUID } from 'node:crypto';
import { agents, CallError, councils, type tasks, usage } from '@whoosh/contracts';
import { agentView, cloudEventOf, councilView } from '@whoosh/contracts/testing';
import { type Documents } from '@whoosh/repository-rules/plans';
import { sha256Hex } from '@whoosh/stdx';
import { until } from '@whoosh/testkit';
import { REPO } from './running-monitor.ts';
import { type WorkEnvironment } from './running-work.ts';

const TIME = '2026-01-01T00:00:00Z';
const PLAN = `# Plan

## Steps

1. Write \`a.md\`.

   \`\`\`md
   # A for @dev
   \`\`\`
2. Write \`b.md\`.
`;
const LIST_PLAN = { scaffold_plan: PLAN, kickoff_manifest: '{}', gate_tests: 'Feature: a' };

export interface CouncilResult {
  readonly documents?: Documents;
  /** The answers of the eng-lead. */
  readonly points?: councils.PointAnswer[];
  /** The votes against the steps. */
  readonly objections?: councils.ArtifactView['objections'];
}

const playedOn = new WeakMap<WorkEnvironment, PlayedCouncil>();

/** The councils of issue 1, as the council service keeps them. */
export class PlayedCouncil {
  /** The coding agents that the orchestrator knows. */
  profiles = [agentView({ agent_id: 'profile:builtin', source: 'profile' })];
  /** Newest first. */
  readonly councils: councils.CouncilView[] = [];
  readonly contents = new Map<string, string>();
  readonly answers = new Map<string, councils.Answer[]>();
  readonly #on: WorkEnvironment;

  constructor(on: WorkEnvironment) {
    this.#on = on;
  }

  /** Waits until the brief wants a council that does not exist yet, and forms it. Returns the task. */
  async form(): Promise<tasks.TaskView> {
    const task = await this.#add();
    await this.#change(councils.councilActive, {});
    return task;
  }

  /** Ends the running council. Without one, it forms the next. */
  async complete(
    { documents = LIST_PLAN, points = [], objections }: CouncilResult = {},
    beforeItsEnd = () => {},
  ): Promise<void> {
    if (this.councils[0]?.status !== 'active') await this.#add();
    const { id: councilId } = this.councils[0]!;
    const author = { role: 'eng-lead', agent_id: 'lead-1' };
    const answer = { ...author, round: 1, phase: 'propose', text: 'Written.', answered_at: TIME } as const;
    this.answers.set(councilId, [{ ...answer, points }]);
    const artifacts = Object.entries(documents).map(([kind, content = '']) => {
      const id = randomUUID();
      this.contents.set(id, content);
      const file = {
        media_type: 'text/plain',
        sha256: sha256Hex(content),
        bytes: content.length,
        path: kind,
      };
      const votes = {
        ratified: true,
        votes_yes: 2,
        votes_no: 0,
        ...(kind === 'scaffold_plan' && { objections }),
      };
      const origin = {
        ucxl_address: 'ucxl://a',
        author_agent_id: 'lead-1',
        author_role: 'eng-lead',
        created_at: TIME,
      };
      return councils.ArtifactView.parse({
        id,
        council_id: councilId,
        kind,
        version: 1,
        ...file,
        ...votes,
        ...origin,
      });
    });
    beforeItsEnd();
    await this.#change(councils.councilCompleted, { status: 'completed', artifacts });
  }

  fail(reason: string): Promise<void> {
    return this.#change(councils.councilFailed, { status: 'failed', reason });
  }

  async cancel(): Promise<councils.CouncilView> {
    if (this.councils[0]?.status !== 'active') throw new CallError('failed_precondition', 'It has ended.');
    await this.#change(councils.councilCancelled, { status: 'cancelled' });
    return this.councils[0];
  }

  async #add(): Promise<tasks.TaskView> {
    const numberOf = (task: tasks.TaskView) => task.plan_request?.plan_number ?? 1;
    const findWanted = async () => {
      const task = await this.#on.task();
      const exists = this.councils.some(
        (each) => each.attempt === task.attempt && each.plan_number === numberOf(task),
      );
      return task?.kind === 'brief' && !exists && task;
    };
    const task = await until(findWanted, { describe: 'a brief that wants a council' });
    const { id: taskId, attempt } = task;
    const id = randomUUID();
    this.councils.unshift(
      councilView({ id, task_id: taskId, attempt, plan_number: numberOf(task), status: 'active' }),
    );
    // The task refers to its first council.
    if (numberOf(task) === 1) {
      await this.#on.environment.sql.query(
        "insert into councils (id, task_id, attempt, project_name, title, strategy, status, seat_deadline_at, created_at, updated_at) values ($1, $2, $3, 'p', 't', 'k', 'completed', now(), now(), now())",
        [id, taskId, attempt],
      );
    }
    return task;
  }

  async #change(type: typeof councils.councilCompleted, patch: Partial<councils.CouncilView>): Promise<void> {
    const before = this.councils[0]!;
    const council = (this.councils[0] = { ...before, ...patch, revision: before.revision + 1 });
    const data = {
      ...council,
      change: { from: before.status, to: council.status, reason: 'test', by: 'test' },
    };
    const event = cloudEventOf(type, { id: randomUUID(), subject: council.id, data });
    await this.#on.environment.bus.publishToStream(type.subject.at({ id: council.id }), event, {
      id: event.id,
    });
  }
}

/** Answers the calls of the monitor to the council service and the orchestrator. */
export function playCouncil(on: WorkEnvironment): PlayedCouncil {
  const { bus } = on.environment;
  const played = new PlayedCouncil(on);
  playedOn.set(on, played);
  bus.serve(agents.listAgents, async () => ({
    items: played.profiles,
    next_cursor: null,
    discovered_count: 0,
  }));
  const tokens = { input: 1, cache_read: 0, cache_write: 0, output: 1 };
  const spent = { calls: 1, tokens, cost_usd: 0.25, items: [], budgets: [] };
  bus.serve(usage.usageSummary, async () => spent);
  const find = (id: string) => played.councils.find((council) => council.id === id)!;
  bus.serve(councils.getCouncil, async ({ id }) => find(id));
  bus.serve(councils.listCouncils, async ({ limit }) => ({
    items: played.councils.slice(0, limit),
    next_cursor: null,
  }));
  bus.serve(councils.listAnswers, async ({ council_id: id }) => ({ items: played.answers.get(id) ?? [] }));
  bus.serve(councils.cancelCouncil, () => played.cancel());
  bus.serve(councils.getArtifact, async ({ council_id: councilId, artifact_id: id }) => ({
    ...find(councilId).artifacts.find((artifact) => artifact.id === id)!,
    content: played.contents.get(id)!,
  }));
  return played;
}

/** Opens issue 1 as a brief, and publishes that its council has completed with a numbered list. */
export async function completeCouncil(on: WorkEnvironment, beforeItsEnd = () => {}): Promise<void> {
  const issue = { title: 'Design Brief: Links', labels: ['chorus-entrypoint'] };
  await on.dev.createIssue(REPO, issue);
  await playedOn.get(on)!.complete({}, beforeItsEnd);
}
