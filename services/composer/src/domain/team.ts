/** The data of a team as the rules use it. Times are in milliseconds. A team has one seat per role. */
import { type tasks, type teams } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type Decision, type TeamRole } from './match.ts';

export type TeamStatus = (typeof teams.TEAM_STATUSES)[number];
export type DeploymentStatus = (typeof teams.DEPLOYMENT_STATUSES)[number];
export type SeatStatus = 'assigned' | 'joined' | 'working' | 'released';

export interface Member {
  /** Id of the seat. */
  readonly id: string;
  readonly role: TeamRole;
  readonly requiredSkills: readonly string[];
  /**
   * The profile with which the orchestrator starts the agents for this seat, such as `profile:claude`, or a running agent. Null while none
   * is suitable.
   */
  readonly agentId: string | null;
  readonly score: number | null;
  readonly reasons: readonly string[];
  readonly status: SeatStatus;
  readonly deploymentId: string | null;
  readonly deploymentStatus: string | null;
  readonly assignedAt: Instant | null;
}

/** One member works per round: the executor, then perhaps the reviewer, then the executor again. */
export interface Round {
  /** The slot of its deployment. */
  readonly number: number;
  readonly role: TeamRole;
  readonly reason: string;
  /** Blocking reviews since the last feedback. Without `review`: all reviews since then, with this round. */
  readonly reviews: number;
  /** The newest feedback that an executor has read, or reads in this round. */
  readonly feedback: number;
  /** Whether an agent has submitted a result in an earlier round. */
  readonly hasResult: boolean;
  /** Undefined in teams of earlier releases, whose histories replay with the rules of that time. */
  readonly review?: ReviewState;
  /** Set while the agent of this round waits for a free slot. */
  readonly queued?: tasks.Queued | undefined;
  readonly earlyReview?: EarlyReview;
  /** The profiles that were not tried yet, in their order. */
  readonly fallbacks?: Readonly<Partial<Record<TeamRole, readonly string[]>>>;
  /** Set while the pull request is closed and counts against the executor. */
  readonly isRejected?: true;
}

/** The reviewer of the next round, who has started while the checks of this one run. */
export interface EarlyReview {
  /** No other agent gets this number, because an agent that was removed never returns. */
  readonly round: number;
  /** Set when its agent is healthy. */
  readonly deploymentId?: string;
  readonly hasFailed?: true;
}

export interface ReviewState {
  /** Why the team has no reviewer. Null when it has one. */
  readonly noReviewer: string | null;
  /** About the newest work of the executor. */
  readonly newest: 'none' | 'unreviewed' | 'reviewed';
  /** The commit of the last verdict. */
  readonly head: string | null;
  /** The reviewer has blocked this commit again, after a round that changed nothing. */
  readonly isDisputed?: true;
}

export interface Team {
  readonly id: string;
  readonly taskId: string;
  readonly attempt: number;
  readonly name: string;
  readonly projectName: string | null;
  /** Who requested the team over the API. Null when it was composed for the label of its issue. */
  readonly requestedBy: string | null;
  readonly strategy: Decision['team']['strategy'];
  readonly status: TeamStatus;
  readonly deploymentStatus: DeploymentStatus;
  readonly confidence: number;
  readonly classification: Decision['analysis']['classification'];
  readonly members: readonly Member[];
  /** The current or last round. Null until every seat has a profile. */
  readonly round: Round | null;
  readonly missing: readonly Missing[];
  readonly reason: string | null;
  readonly revision: number;
  readonly createdAt: Instant;
  readonly updatedAt: Instant;
}

/** The actor of a team that is composed for the label of its issue. */
export const AUTOMATIC = 'composer';

export function isEnded(status: TeamStatus): boolean {
  return status === 'completed' || status === 'failed' || status === 'cancelled';
}

/** A seat without an agent. */
export interface Missing {
  readonly role: string;
  readonly skills: string[];
  readonly reason: string;
}
