import { type tasks } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type Missing } from './team.ts';
import { type Decision, type TeamRole } from './match.ts';
import { type TaskProgress } from './rounds.ts';

interface InputSource {
  readonly at: Instant;
  readonly by: string;
}

export interface ComposedSeat {
  readonly id: string;
  readonly role: TeamRole;
  readonly requiredSkills: readonly string[];
  readonly agentId: string | null;
  readonly score: number | null;
  readonly reasons: readonly string[];
  readonly fallbacks?: readonly string[];
}

/** The part of a decision that the team stores. */
export interface Composed {
  readonly strategy: Decision['team']['strategy'];
  readonly confidence: number;
  readonly classification: Decision['analysis']['classification'];
  readonly seats: readonly ComposedSeat[];
  readonly missing: readonly Missing[];
  /** Why the team has no reviewer, or null. Missing in the histories of earlier releases, which keep their rules for rounds. */
  readonly noReviewer?: string | null;
}

/**
 * Everything that can happen to a team. The history stores each input that changed something. `replay` in `team-step.ts` computes
 * the same team from these inputs again, so an existing `kind` and its fields must not change.
 */
export type TeamInput =
  | (InputSource &
      Composed & {
        readonly kind: 'compose';
        readonly id: string;
        readonly taskId: string;
        readonly attempt: number;
        readonly name: string;
        readonly projectName: string | null;
      })
  /** A new decision about a team that waits for agents. */
  | (InputSource & Composed & { readonly kind: 'recompose' })
  | (InputSource & {
      readonly kind: 'deployment';
      readonly round: number;
      readonly deploymentId: string;
      readonly status: string;
      /** The deployment failed, and the orchestrator does not try again. */
      readonly isGivenUp: boolean;
      readonly reason: string | null;
      readonly queued?: tasks.Queued;
    })
  /** The agent of this deployment reports that it works. */
  | (InputSource & {
      readonly kind: 'agent_working';
      readonly round: number;
      readonly deploymentId: string;
    })
  /** A running agent works in the round, or should. */
  | (InputSource & {
      readonly kind: 'assignment';
      readonly round: number;
      readonly agentId: string | null;
      readonly status: 'waiting' | 'offered' | 'accepted' | 'failed' | 'cancelled';
      readonly reason: string;
      readonly queued?: tasks.Queued;
      /** The seats of a new decision, because another agent than the chosen one works. */
      readonly seats?: readonly Pick<ComposedSeat, 'role' | 'agentId' | 'score' | 'reasons'>[];
    })
  /** The newest result and feedback of the task, in the attempt of the team. */
  | (InputSource & TaskProgress & { readonly kind: 'task' })
  | (InputSource & {
      readonly kind: 'set_status';
      readonly status: 'completed' | 'cancelled' | 'failed';
      readonly reason: string;
    });

export type TeamInputOf<Kind extends TeamInput['kind']> = Extract<TeamInput, { kind: Kind }>;
