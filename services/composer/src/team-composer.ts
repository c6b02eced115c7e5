import { type Bus } from '@whoosh/bus';
import { agents, CallError, type tasks, work } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Connection, type DB } from '@whoosh/db';
import { type EntityWriter, type UnitOfWork, storeRepository } from '@whoosh/outbox/entities';
import { type Clock, isoTime, truncateUtf8 } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { sql, type Transaction } from 'kysely';
import { announceSeats } from './announce-seats.ts';
import { type ComposerSettings } from './config.ts';
import { analyse, type Strategy } from './domain/analysis.ts';
import { decide, missingOf } from './domain/decide.ts';
import { fallbacksOf } from './domain/fallbacks.ts';
import { type Judgement, NO_JUDGEMENT } from './domain/judgement.ts';
import { COORDINATOR, type Decision, requirementsFor, type SeatClaim } from './domain/match.ts';
import { reasonForNoReviewer, type TeamPreferences } from './domain/review-rule.ts';
import { claimProblem, hasClaim, seatFor, withClaim } from './domain/seat-claim.ts';
import { AUTOMATIC, type Team } from './domain/team.ts';
import { type Composed } from './domain/team-input.ts';
import { type TeamType } from './entities.ts';
import { type TaskJudge } from './language-model/task-judge.ts';
import { type ComposerMetrics } from './metrics.ts';
import { allowedAgents, availableAgents, candidatesFrom } from './available-agents.ts';
import * as teamStore from './store/teams.ts';
import { trackRecords } from './store/track-records.ts';

const NAME_BYTES_MAX = 200;
/** Callers wait 5 seconds for a reply. A later answer of the model counts the next time. */
export const CALL_JUDGE_MS = 3_000;
const NO_REPOSITORY = 'the task belongs to no repository, so an agent has no code to work on';

export interface TeamComposerDependencies {
  readonly bus: Bus;
  readonly writer: EntityWriter;
  readonly teamType: TeamType;
  readonly settings: ComposerSettings;
  /** Undefined without a language model. */
  readonly judge: TaskJudge | undefined;
  readonly metrics: ComposerMetrics;
  readonly clock: Clock;
  readonly newId: () => string;
  readonly log: Log;
}

export interface TeamOptions extends Pick<TeamPreferences, 'review'> {
  readonly available: readonly agents.AgentView[];
  readonly needsContainer?: boolean | undefined;
}

interface TeamOrder {
  readonly by: string;
  readonly strategy?: Strategy | undefined;
  readonly causationId?: string | undefined;
  readonly judgement: Judgement;
}

interface Recomposition {
  readonly by?: string;
  /** An agent that is available and claims an open seat. */
  readonly claim?: SeatClaim | undefined;
}

/** The agents that this decision may choose. Null: it has left, or is not online. */
type KnownAgents = ReadonlyMap<string, agents.AgentView | null>;

type Text = Pick<tasks.TaskWithBody, 'title' | 'body' | 'labels'>;

/** Composes the team of a task: lists the available agents, decides, and stores the team with its decision. */
export class TeamComposer {
  readonly #deps: TeamComposerDependencies;

  constructor(deps: TeamComposerDependencies) {
    this.#deps = deps;
  }

  async available(causationId?: string): Promise<agents.AgentView[]> {
    return await availableAgents(this.#deps.bus, causationId);
  }

  /** What the repository of a task asks for: its rule for reviews, and which of these agents may work on it. */
  async optionsFor(task: tasks.TaskView, all: readonly agents.AgentView[]): Promise<TeamOptions> {
    const { bus, settings, log } = this.#deps;
    const hasNoChoice =
      all.length === 1 && settings.decision.size.max === 1 && workRules(task).opensPullRequest;
    if (all.length === 0 || hasNoChoice || task.repository === null) return { available: all };
    try {
      const wanted = await bus.call(work.getPreferredProfile, { id: task.id });
      return {
        available: allowedAgents(all, wanted),
        review: wanted.review,
        needsContainer: wanted.needs_container,
      };
    } catch (cause) {
      if (!(cause instanceof CallError)) throw cause;
      // A team with another agent, or with a reviewer too many, is better than none. The pull request names the agent that the repository asks for.
      log.warn({ err: cause, task: task.id }, 'preferred agent of the repository not read');
      // The repository may have chosen its profile, which nothing may replace.
      return { available: all.map(({ fallbacks: _fallbacks, ...agent }) => agent) };
    }
  }

  /** Asks the language model about a task, if one is configured. Do this before the transaction, because it can take a minute. */
  async judge(task: Text, available: readonly agents.AgentView[], waitMs?: number): Promise<Judgement> {
    const { judge, settings } = this.#deps;
    if (judge === undefined) return NO_JUDGEMENT;
    const text = { title: task.title, body: task.body, labels: task.labels };
    const analyseWith = (judgement: Judgement) => analyse(text, settings.decision, { judgement });
    return await judge.judge(text, available, analyseWith, waitMs);
  }

  /** Composes a team in the caller's transaction. Returns undefined when the task has a team for this attempt. */
  async compose(
    unit: UnitOfWork,
    task: tasks.TaskWithBody,
    { available, review }: TeamOptions,
    { by, strategy, causationId, judgement }: TeamOrder,
  ): Promise<Team | undefined> {
    const { clock, newId, teamType } = this.#deps;
    await lockDecisions(unit.trx);
    const at = clock.now();
    const id = newId();
    const decision = await this.decide(unit.trx, { id, task, available, at, strategy, judgement, review });
    const input = {
      kind: 'compose',
      at,
      by,
      id,
      taskId: task.id,
      attempt: task.attempt,
      name: nameOf(task),
      projectName: task.repository,
      ...this.#composed(decision, task, judgement),
    } as const;
    const team = await unit.create(teamType, input, { by, causationId });
    if (team) {
      await storeRepository(unit.trx, 'teams', team.id, task);
      await this.#saveDecision(unit, team, decision);
      unit.afterCommit(() => announceSeats(this.#deps.bus, team));
    }
    return team;
  }

  /**
   * Decides again about a team that waits for agents, and returns the team. Changes nothing when the team waits no longer. Agents that
   * claimed a seat keep it while they are online.
   */
  async recompose(
    teamId: string,
    task: tasks.TaskWithBody,
    { available, review }: TeamOptions,
    options: Recomposition = {},
  ): Promise<Team | undefined> {
    const judgement = await this.judge(task, available, CALL_JUDGE_MS);
    const known = new Map<string, agents.AgentView | null>(available.map((one) => [one.agent_id, one]));
    // Ends soon: each pass adds an agent with a claim, and a team has as many claims as seats.
    for (;;) {
      const result = await this.#recomposeWith(known, { teamId, task, judgement, review, ...options });
      if ('team' in result) return result.team;
      for (const id of result.unknown) known.set(id, await this.#onlineAgent(id));
    }
  }

  /** Returns `unknown` when agents with a claim must be read first, because a transaction makes no calls. */
  async #recomposeWith(
    known: KnownAgents,
    {
      teamId,
      task,
      judgement,
      by = AUTOMATIC,
      claim,
      review,
    }: Recomposition & TeamPreferences & { teamId: string; task: tasks.TaskWithBody; judgement: Judgement },
  ): Promise<{ team: Team | undefined } | { unknown: string[] }> {
    const { writer, teamType, clock } = this.#deps;
    return await writer.transaction(async (unit) => {
      await lockDecisions(unit.trx);
      const waiting = await teamStore.load(unit.trx, teamId);
      if (waiting?.status !== 'waiting') return { team: waiting };
      const seat = claim && seatFor(waiting, claim);
      if (seat instanceof CallError) throw seat;
      const earlier = (await teamStore.decision(unit.trx, teamId))?.input.claims ?? [];
      // An agent can also claim the seat for which it was chosen. Without a claim, a later decision could choose another agent.
      const isNewClaim = claim !== undefined && !hasClaim(earlier, claim);
      if (seat === 'held' && !isNewClaim) return { team: waiting };
      const unknown = earlier.map(({ agent_id: id }) => id).filter((id) => !known.has(id));
      if (unknown.length > 0) return { unknown };
      const at = clock.now();
      const { strategy } = waiting;
      const available = [...known.values()].filter((one) => one !== null);
      const claims = withClaim(earlier, claim);
      const decision = await this.decide(unit.trx, {
        id: teamId,
        task,
        available,
        at,
        strategy,
        judgement,
        claims,
        review,
      });
      const problem = claim && claimProblem(decision, claim);
      if (problem !== undefined) throw problem;
      const input = {
        kind: 'recompose',
        at,
        by,
        ...this.#composed(decision, task, judgement),
      } as const;
      const team = await unit.change(teamType, teamId, () => input, { by });
      // A decision that changes nothing is not stored, except for its new claim.
      if (team !== undefined && (team.revision > waiting.revision || isNewClaim))
        await this.#saveDecision(unit, team, decision);
      return { team };
    });
  }

  /** Null when the agent has left or is not online. */
  async #onlineAgent(id: string): Promise<agents.AgentView | null> {
    try {
      const agent = await this.#deps.bus.call(agents.getAgent, { agent_id: id });
      return agent.status === 'online' ? agent : null;
    } catch (cause) {
      if (cause instanceof CallError && cause.code === 'not_found') return null;
      throw cause;
    }
  }

  async #saveDecision(unit: UnitOfWork, team: Team, decision: Decision): Promise<void> {
    const { metrics } = this.#deps;
    await teamStore.saveDecision(unit.trx, decision);
    unit.afterCommit(() => {
      metrics.decided(decision);
      this.#logDecision(team, decision);
    });
  }

  async decide(
    db: Connection,
    {
      id,
      task,
      available,
      at,
      strategy,
      judgement,
      claims,
      review,
    }: {
      id: string;
      task: Pick<tasks.TaskWithBody, 'id' | 'title' | 'body' | 'labels' | 'goal'>;
      available: readonly agents.AgentView[];
      at: number;
      strategy?: Strategy | undefined;
      judgement: Judgement;
      claims?: readonly SeatClaim[];
      review?: TeamPreferences['review'];
    },
  ): Promise<Decision> {
    const { settings, metrics } = this.#deps;
    const names = available.map((agent) => agent.agent_id);
    const candidates = candidatesFrom(
      available,
      await trackRecords(db, { agentIds: names, at, withoutTeam: id }),
    );
    const startedAt = performance.now();
    const text = { title: task.title, body: task.body, labels: task.labels };
    const decision = decide(
      {
        teamId: id,
        taskId: task.id,
        text,
        agents: candidates,
        decidedAt: isoTime(at),
        strategy,
        judgement,
        wishes: { goal: task.goal, review },
        ...(claims && { claims }),
      },
      settings.decision,
    );
    if (settings.isTimeMeasured) metrics.decisionSeconds.observe((performance.now() - startedAt) / 1_000);
    return decision;
  }

  #composed(decision: Decision, task: tasks.TaskView, { failure }: Judgement): Composed {
    const { analysis, team } = decision;
    const obstacle = task.repository === null ? NO_REPOSITORY : failure;
    return {
      strategy: team.strategy,
      confidence: team.confidence,
      classification: analysis.classification,
      noReviewer: reasonForNoReviewer(analysis, decision.input, this.#deps.settings.decision.size),
      missing:
        obstacle === undefined
          ? missingOf(decision)
          : [{ role: team.members[0]?.role ?? 'executor', skills: [], reason: obstacle }],
      seats: team.members
        // No team has an empty seat for a coordinator.
        .filter(({ role }) => obstacle === undefined || role !== COORDINATOR)
        .map((member) => ({
          id: this.#deps.newId(),
          role: member.role,
          requiredSkills: requirementsFor(member.role, analysis).map(({ skill }) => skill),
          agentId: obstacle === undefined ? member.agent_id : null,
          score: obstacle === undefined ? member.score : null,
          reasons: obstacle === undefined ? member.reasons : [],
          ...fallbacksOf(member.agent_id, decision.input.agents),
        })),
    };
  }

  #logDecision(team: Team, { analysis, team: { members } }: Decision): void {
    const { log, settings } = this.#deps;
    if (!settings.isAnalysisLogged) return;
    const { task_type: taskType, complexity, risk_level: risk } = analysis.classification;
    log.info(
      {
        team: team.id,
        task: team.taskId,
        status: team.status,
        task_type: taskType,
        complexity,
        risk,
        strategy: team.strategy,
        skills: analysis.skills.map(({ skill }) => skill),
        members: members.map((member) => `${member.role}:${member.agent_id ?? '-'}`),
        confidence: team.confidence,
      },
      'team composed',
    );
  }
}

/**
 * Lets one transaction at a time choose agents, over all replicas. Otherwise several teams that are composed at the same moment would
 * all get the same agent, because none of them counts as its work yet.
 */
async function lockDecisions(trx: Transaction<DB>): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('composer decisions'))`.execute(trx);
}

function nameOf({ repository, source_type: source, number, title }: tasks.TaskView): string {
  const place = `${repository ?? source}${number === null ? '' : `#${number}`}`;
  return truncateUtf8(`${place}: ${title}`, NAME_BYTES_MAX).text;
}
