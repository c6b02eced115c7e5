import * as z from 'zod';
import {
  AGENT_CAPABILITIES_MAX,
  AgentId,
  ById,
  Capability,
  Id,
  ListRequest,
  pageOf,
  RepositoryFilter,
  Revision,
  RoleId,
  Sha256,
  Timestamp,
} from './common.ts';
import { call, entityEvents, message, keyedCall } from './define.ts';
import { text } from './text.ts';

export const COUNCIL_STATUSES = ['forming', 'active', 'completed', 'failed', 'cancelled'] as const;
export const SEAT_STATUSES = ['open', 'claimed', 'released', 'absent'] as const;
export const ROUND_PHASES = ['propose', 'critique', 'revise', 'vote'] as const;
/** The phases that a member can answer with a text. */
export const ANSWER_PHASES = ['propose', 'critique', 'revise'] as const;
export const ARTIFACT_KINDS = [
  'kickoff_manifest',
  'seminal_decision_record',
  'scaffold_plan',
  'gate_tests',
] as const;

export const ARTIFACT_BYTES_MAX = 512 * 1024;
export const ANSWER_CHARACTERS_MAX = 16_000;
export const FAILURE_CHARACTERS_MAX = 2_000;

export const POINTS_MAX = 100;

/** What a member did about a point of `brief.get_input`. */
export const PointAnswer = z.object({
  point: z.int().min(1),
  answer: z.enum(['changed', 'declined', 'answered']),
  text: text(2_000),
});
export type PointAnswer = z.infer<typeof PointAnswer>;

export const CouncilSeat = z.object({
  role: RoleId,
  name: z.string(),
  required: z.boolean(),
  why: z.string().describe('Why the council has this role'),
  status: z.enum(SEAT_STATUSES),
  agent_id: AgentId.nullable(),
  deployment_id: Id.nullable().describe('The deployment the seat is reserved for'),
  claimed_at: Timestamp.nullable(),
});
export type CouncilSeat = z.infer<typeof CouncilSeat>;

export const ArtifactView = z.object({
  id: Id,
  council_id: Id,
  kind: z.enum(ARTIFACT_KINDS),
  version: z.int().min(1),
  media_type: z.string(),
  sha256: Sha256,
  bytes: z.int().min(0),
  path: z.string(),
  ucxl_address: z.string(),
  author_agent_id: AgentId,
  author_role: RoleId,
  ratified: z.boolean(),
  votes_yes: z.int().min(0),
  votes_no: z.int().min(0),
  voted: z.array(RoleId).optional().describe('The roles that have a vote on this version'),
  is_unchanged: z
    .boolean()
    .optional()
    .describe('An earlier council has ratified the same content. Its votes count until a member votes anew'),
  objections: z
    .array(z.object({ role: RoleId, reason: z.string() }))
    .optional()
    .describe('The votes against this version, also when they are outvoted'),
  problems: z
    .array(z.string())
    .optional()
    .describe('Why this version cannot be executed. Its author must revise it before it can be ratified'),
  created_at: Timestamp,
});
export type ArtifactView = z.infer<typeof ArtifactView>;
export const ArtifactWithContent = ArtifactView.extend({ content: z.string() });
export type ArtifactWithContent = z.infer<typeof ArtifactWithContent>;

export const RoundView = z.object({
  number: z.int().min(1),
  phase: z.enum(ROUND_PHASES),
  opened_at_beat: z.int().min(0),
  phase_opened_at_beat: z.int().min(0),
});
export type RoundView = z.infer<typeof RoundView>;

export const OpenObjection = z.object({
  role: RoleId,
  artifacts: z.array(z.enum(ARTIFACT_KINDS)),
  text: z.string().describe('The critique. A long one is shortened'),
});
export type OpenObjection = z.infer<typeof OpenObjection>;

/** `CouncilComposition` with status, rounds and artifacts. */
export const CouncilView = z.object({
  id: Id,
  council_id: Id.describe('The same as `id`, for existing readers'),
  task_id: Id,
  attempt: z.int().min(1),
  plan_number: z
    .int()
    .min(1)
    .optional()
    .describe('Above 1, the council revises or amends the plan of this attempt. Missing: 1'),
  project_name: z.string(),
  title: z.string(),
  core_agents: z.array(CouncilSeat),
  optional_agents: z.array(CouncilSeat),
  strategy: z.string(),
  status: z.enum(COUNCIL_STATUSES),
  reason: z.string().nullable(),
  is_wait_short: z
    .boolean()
    .optional()
    .describe('Whether it only waits for the next bar, or for a reply that the monitor knows of'),
  waiting_for: z
    .string()
    .nullable()
    .optional()
    .describe('What must happen before it goes on; null when it has ended'),
  round: RoundView.nullable(),
  turn: z
    .array(RoleId)
    .optional()
    .describe('The roles that should work now. Authors write in order, and the other members wait'),
  timed_out: z.array(RoleId).optional().describe('The roles that have lost a turn by its time limit'),
  artifacts: z.array(ArtifactView).max(64).describe('The newest version of each kind'),
  open_objections: z
    .array(OpenObjection)
    .optional()
    .describe('Objections of optional members, who cannot vote, that no new version has followed'),
  seat_deadline_at: Timestamp,
  revision: Revision,
  created_at: Timestamp,
  updated_at: Timestamp,
});
export type CouncilView = z.infer<typeof CouncilView>;

/** What the role files say about the agent of a seat. */
export const RoleAgent = z.object({
  description: z.string().optional(),
  system_prompt: z.string().optional(),
  expertise: z.array(z.string()).optional(),
  image: z.string().optional().describe('Its container image'),
  profile: z.string().optional().describe('The id of its profile. Without it, the first profile'),
});
export type RoleAgent = z.infer<typeof RoleAgent>;
export const CouncilWithRoles = CouncilView.extend({
  roles: z.record(z.string(), RoleAgent).optional().describe('By the role of the seat'),
});
export type CouncilWithRoles = z.infer<typeof CouncilWithRoles>;

const councilEvent = entityEvents('council', CouncilView);
export const councilForming = councilEvent('forming', 'A council for a new Design Brief; its seats are open');
export const councilRoleOffered = councilEvent('role_offered', 'Any qualified agent may claim the seat');
export const councilSeatChanged = councilEvent(
  'seat_changed',
  'A seat was reserved, its agent answered, went offline or came back, its deadline changed or passed, or the turn changed',
);
export const councilRoleClaimed = councilEvent('role_claimed', 'An agent holds the seat');
export const councilActive = councilEvent('active', 'Agents hold all core seats; round 1 has begun');
export const councilArtifactAdded = councilEvent('artifact_added', 'A version of an artifact was stored');
export const councilPhaseChanged = councilEvent(
  'phase_changed',
  'The round has reached its next phase, or repeats a phase',
);
export const councilVoteCast = councilEvent('vote_cast', 'A seat voted on a version of an artifact');
export const councilRoundClosed = councilEvent(
  'round_closed',
  'A round has ended; the next one begins, or the council ends',
);
export const councilCompleted = councilEvent('completed', 'The required artifacts are ratified');
export const councilFailed = councilEvent(
  'failed',
  'Core seats stayed empty, or the council did not ratify its artifacts',
);
export const councilCancelled = councilEvent(
  'cancelled',
  'Its issue was closed or lost its label, or an administrator cancelled it',
);

export const Opportunity = z.object({
  type: z.literal('whoosh.opportunity.v1'),
  id: text(128),
  council_id: Id,
  task_id: Id,
  project: z.string(),
  role: RoleId,
  capabilities: z.array(Capability),
  closes_at: Timestamp,
});
export const opportunities = message(
  'whoosh.opportunity.v1',
  'whoosh.v1.agents.opportunity.{id}',
  Opportunity,
  'An open seat, offered to all agents in each bar until an agent claims it',
  { from: ['council'], to: ['agent', 'operator'] },
);

export const listCouncils = call('council', 'council.list', {
  request: z.strictObject({
    ...ListRequest,
    ...RepositoryFilter,
    status: z.enum(COUNCIL_STATUSES).optional(),
    task_id: Id.optional(),
  }),
  reply: pageOf(CouncilView),
  errors: [],
  description: 'Councils, newest first',
});
export const getCouncil = call('council', 'council.get', {
  request: ById,
  reply: CouncilWithRoles,
  errors: ['not_found'],
  description: 'One council, with what the role files say about its agents',
});
export const claimRole = keyedCall('council', 'council.claim_role', {
  request: z.strictObject({
    council_id: Id,
    agent_id: AgentId,
    role: RoleId,
    capabilities: z.array(Capability).max(AGENT_CAPABILITIES_MAX),
  }),
  reply: CouncilView,
  errors: ['not_found', 'taken', 'not_qualified', 'failed_precondition', 'permission_denied'],
  description: 'An agent claims a seat for itself; the error `taken` names the holder',
});
export const addArtifact = keyedCall('council', 'council.add_artifact', {
  request: z.strictObject({
    council_id: Id,
    kind: z.enum(ARTIFACT_KINDS),
    media_type: z
      .string()
      .regex(/^[a-z]+\/[a-z0-9.+-]+$/)
      .max(100),
    content: z.string().min(1),
    path: z
      .string()
      .regex(/^[A-Za-z0-9._/-]{1,200}$/)
      .optional(),
  }),
  reply: ArtifactView,
  errors: ['not_found', 'permission_denied', 'failed_precondition', 'too_large'],
  description: 'Stores a version of an artifact; known content adds no version',
});
export const listArtifacts = call('council', 'council.artifacts', {
  request: z.strictObject({ council_id: Id, ...ListRequest, kind: z.enum(ARTIFACT_KINDS).optional() }),
  reply: pageOf(ArtifactView),
  errors: ['not_found'],
  description: 'All versions of the artifacts of a council, newest first, without content',
});
export const getArtifact = call('council', 'council.artifact', {
  request: z.strictObject({ council_id: Id, artifact_id: Id }),
  reply: ArtifactWithContent,
  errors: ['not_found'],
  description: 'One version with its content',
});
export const DRAFT_CHARACTERS_MAX = 64_000;
export const Draft = z.object({ kind: z.enum(ARTIFACT_KINDS), content: text(DRAFT_CHARACTERS_MAX).min(1) });
export type Draft = z.infer<typeof Draft>;
export const Answer = z.object({
  round: z.int().min(1),
  phase: z.enum(ANSWER_PHASES),
  role: RoleId,
  agent_id: AgentId,
  text: z.string(),
  has_objection: z.boolean().optional(),
  objects_to: z.array(z.enum(ARTIFACT_KINDS)).optional(),
  points: z.array(PointAnswer).optional(),
  draft: Draft.optional(),
  answered_at: Timestamp,
});
export type Answer = z.infer<typeof Answer>;
export const answer = keyedCall('council', 'council.answer', {
  request: z.strictObject({
    council_id: Id,
    round: z.int().min(1),
    phase: z.enum(ANSWER_PHASES),
    text: text(ANSWER_CHARACTERS_MAX).min(1).describe('Points on the artifacts, or what the agent changed'),
    has_objection: z
      .boolean()
      .optional()
      .describe(
        'In a critique, false says that nobody must revise because of it. Missing: true, and phases end only at downbeats',
      ),
    objects_to: z
      .array(z.enum(ARTIFACT_KINDS))
      .max(ARTIFACT_KINDS.length)
      .optional()
      .describe(
        'The artifacts that the objection is about. Missing: those that it has voted no on, or else all. In propose and revise: those whose authors must have a turn',
      ),
    points: z.array(PointAnswer).max(POINTS_MAX).optional().describe('Answers to the points of people'),
    draft: Draft.optional().describe(
      "In propose of round 1: another author's artifact as the member would have it. If that author adds this content, it has the member's vote",
    ),
  }),
  reply: CouncilView,
  errors: ['not_found', 'permission_denied', 'failed_precondition'],
  description: 'A member answers a phase, once; the phase ends when all members have answered',
});
export const listAnswers = call('council', 'council.list_answers', {
  request: z.strictObject({ council_id: Id }),
  reply: z.object({ items: z.array(Answer) }),
  errors: ['not_found'],
  description: 'What the members of a council answered, oldest first',
});
export const reportFailure = keyedCall('council', 'council.report_failure', {
  request: z.strictObject({
    council_id: Id,
    reason: text(FAILURE_CHARACTERS_MAX).min(1).describe('For the people at the issue'),
  }),
  reply: CouncilView,
  errors: ['not_found', 'permission_denied'],
  description: 'A member reports that it cannot work. Without one of its core members, the council fails',
});
export const castVote = keyedCall('council', 'council.vote', {
  request: z.strictObject({
    council_id: Id,
    artifact_id: Id,
    vote: z.enum(['yes', 'no']),
    reason: text(2_000).optional(),
  }),
  reply: ArtifactView,
  errors: ['not_found', 'permission_denied', 'failed_precondition', 'taken'],
  description: 'The holder of a core seat votes once per version',
});
export const cancelCouncil = keyedCall('council', 'council.cancel', {
  callers: ['monitor'],
  request: z.strictObject({ id: Id, reason: text(500).optional() }),
  reply: CouncilView,
  errors: ['not_found', 'failed_precondition'],
  description: 'Ends a forming or active council and its agents',
});
