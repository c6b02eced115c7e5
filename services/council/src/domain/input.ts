import { type councils } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type AnswerPhase, type ArtifactKind } from './council.ts';
import { type CarriedVote } from './carried-votes.ts';

/** When an input arrived, and who sent it: an agent, a user or a service. */
interface InputSource {
  readonly at: Instant;
  readonly by: string;
}

export interface FormSeat {
  readonly id: string;
  readonly role: string;
  readonly name: string;
  readonly required: boolean;
  readonly why: string;
}

/**
 * Everything that can happen to a council. The history stores each input that changed something. `replay` in `step.ts`
 * computes the same council from these inputs again, so an existing `kind` and its fields must not change.
 */
export type CouncilInput =
  | (InputSource & {
      readonly kind: 'form';
      readonly id: string;
      readonly taskId: string;
      readonly attempt: number;
      readonly planNumber?: number;
      readonly projectName: string;
      readonly title: string;
      readonly strategy: string;
      readonly seats: readonly FormSeat[];
      readonly reservedUntil: Instant;
      readonly seatDeadlineAt: Instant;
      readonly seatDeadlineBeat: number | null;
    })
  /** The orchestrator deploys an agent for the seat. No other agent may claim the seat before `until`. */
  | (InputSource & {
      readonly kind: 'reserve';
      readonly role: string;
      readonly deploymentId: string;
      readonly until: Instant;
    })
  | (InputSource & {
      readonly kind: 'claim';
      readonly role: string;
      readonly agentId: string;
      readonly deploymentId: string | null;
      readonly capabilities: readonly string[];
      /** An agent with all of these qualifies. So does an agent whose capabilities contain the role's id. */
      readonly required: readonly string[];
      readonly beat: number;
    })
  /** The agent went offline, or its deployment failed. */
  | (InputSource & {
      readonly kind: 'agent_lost';
      readonly agentId: string;
      readonly deploymentId: string | null;
    })
  /** The agent is online again, or its deployment is healthy again. */
  | (InputSource & { readonly kind: 'agent_back'; readonly agentId: string })
  /** The agent has begun or ceased to wait for a slot. */
  | (InputSource & { readonly kind: 'queue'; readonly agentId: string; readonly isQueued: boolean })
  /** What the monitor says about the question of the brief. `none`: the brief has no question. */
  | (InputSource & {
      readonly kind: 'question';
      readonly state: 'open' | 'answered' | 'proposal_holds' | 'none';
      readonly answerBy: Instant;
    })
  /** The agent cannot work, and a new start would not help. */
  | (InputSource & { readonly kind: 'agent_failed'; readonly agentId: string; readonly reason: string })
  | (InputSource & {
      readonly kind: 'artifact';
      readonly id: string;
      readonly artifactKind: ArtifactKind;
      readonly mediaType: string;
      readonly sha256: string;
      readonly bytes: number;
      readonly path: string;
      /** Left out in the history, because the table of artifacts has it. */
      readonly content?: string;
      /** The problems of this version and of the newest versions of the other artifacts, read together. */
      readonly problems?: Readonly<Partial<Record<ArtifactKind, readonly string[]>>>;
      /** The votes with which an earlier council has ratified the same content. */
      readonly carriedVotes?: readonly CarriedVote[];
      /** The first beat of the present bar. */
      readonly beat?: number;
      /** The author. Null when an admin adds the artifact for the seat that is responsible for it. */
      readonly agentId: string | null;
    })
  | (InputSource & {
      readonly kind: 'vote';
      readonly artifactId: string;
      readonly agentId: string;
      readonly vote: 'yes' | 'no';
      readonly reason: string | null;
      /** The first beat of the present bar. */
      readonly beat?: number;
    })
  | (InputSource & {
      readonly kind: 'answer';
      readonly round: number;
      readonly phase: AnswerPhase;
      readonly agentId: string;
      /** Left out in the history, because the table of answers has it. */
      readonly text?: string;
      /** Left out in the history, like the text. */
      readonly points?: readonly councils.PointAnswer[] | undefined;
      readonly draft?: councils.Draft | undefined;
      readonly hasObjection?: boolean | undefined;
      readonly objectsTo?: readonly ArtifactKind[] | undefined;
      /** The first beat of the present bar. */
      readonly beat?: number;
    })
  /** The first beat of a bar. */
  | (InputSource & {
      readonly kind: 'downbeat';
      readonly beat: number;
      /** The length of a bar at the present tempo. */
      readonly barMs: number;
      /** A turn ends after this time, even if answers are missing. */
      readonly phaseMsMax: number;
      /** The last moment at which a member waited for its model provider. Given only for a phase that is overdue. */
      readonly lastWaitedAt?: Instant | undefined;
    })
  /** A deadline may have passed. `beat` is null while there is no pulse. */
  | (InputSource & { readonly kind: 'clock'; readonly beat: number | null })
  /** Agents cannot register at the moment, so they get at least until `until` to claim their seats. */
  | (InputSource & { readonly kind: 'extend_deadline'; readonly until: Instant; readonly reason: string })
  | (InputSource & { readonly kind: 'cancel'; readonly reason: string });

export type InputOf<Kind extends CouncilInput['kind']> = Extract<CouncilInput, { kind: Kind }>;
