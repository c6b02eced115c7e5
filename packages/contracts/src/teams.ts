import * as z from 'zod';
import {
  AgentId,
  ById,
  Capability,
  Id,
  ListRequest,
  pageOf,
  Priority,
  RepositoryFilter,
  Revision,
  Timestamp,
} from './common.ts';
import { call, entityEvents, keyedCall, message } from './define.ts';
import { Queued, TaskGoal } from './tasks.ts';
import { text } from './text.ts';
import { REVIEW_RULES } from './work.ts';

export const TEAM_STATUSES = [
  'composing',
  'composed',
  'waiting',
  'deployed',
  'working',
  'in_review',
  'completed',
  'failed',
  'cancelled',
] as const;
export const DEPLOYMENT_STATUSES = ['none', 'deploying', 'deployed', 'failed', 'removed'] as const;
export const STRATEGIES = ['minimal_viable', 'balanced_standard'] as const;
export const TEAM_ROLES = ['executor', 'coordinator', 'reviewer'] as const;
export const TASK_TYPES = [
  'feature_development',
  'bug_fix',
  'refactoring',
  'security',
  'integration',
  'migration',
  'research',
  'optimization',
  'maintenance',
] as const;

/** The steps of an analysis that a language model can do. */
export const MODEL_STEPS = ['classification', 'skills', 'matching'] as const;

export const TaskClassification = z.object({
  task_type: z.enum(TASK_TYPES),
  complexity: z.number().min(0).max(1).nullable().describe('Null when complexity analysis is switched off'),
  risk_level: z
    .enum(['low', 'medium', 'high', 'critical'])
    .nullable()
    .describe('Null when risk assessment is switched off'),
  risk_reasons: z.array(z.string()),
  domains: z.array(z.string()),
  priority: Priority,
  estimated_effort_hours: z.number().min(0).nullable(),
  evidence: z.array(z.string()).describe('The words in the text that led to the type'),
});
export const SkillRequirement = z.object({
  skill: Capability,
  level: z.enum(['basic', 'solid', 'expert']),
  critical: z.boolean(),
  found_in: z.string().describe('The part of the text with this skill'),
});
export const TaskAnalysis = z.object({
  classification: TaskClassification,
  skills: z.array(SkillRequirement),
  strategy: z.enum(STRATEGIES),
  method: z.object({
    classification: z.enum(['heuristic', 'llm']),
    skills: z.enum(['heuristic', 'llm']),
    matching: z.enum(['heuristic', 'llm']),
  }),
  fallback_used: z
    .boolean()
    .describe('Whether a language model gave no valid answer, so the heuristic was used'),
  model_steps: z
    .array(
      z.object({
        step: z.enum(MODEL_STEPS),
        model: z.string(),
        prompt_sha256: z.string().describe('The digest of the instructions and of the schema for the answer'),
        error: z.string().nullable().describe('Why the model gave no valid answer; null when it did'),
      }),
    )
    .optional()
    .describe('The steps that a language model was asked to do'),
  model_matches: z
    .array(z.object({ agent_id: AgentId, role: z.enum(TEAM_ROLES), fit: z.number().min(0).max(1) }))
    .optional()
    .describe('How well each profile has the skills for a seat, as a language model rated it'),
});
export type TaskAnalysis = z.infer<typeof TaskAnalysis>;

export const TeamMember = z.object({
  role: z.enum(TEAM_ROLES),
  agent_id: AgentId.nullable().describe(
    'The profile of the agents that are started for this seat, such as `profile:claude`, or the running agent that works on it; null while none is suitable',
  ),
  score: z.number().min(0).max(1).nullable(),
  reasons: z.array(z.string()),
  deployment_id: Id.nullable(),
  deployment_status: z.string().nullable(),
  fallbacks: z
    .array(AgentId)
    .optional()
    .describe('The profiles that can still take this seat over, in their order'),
});

/** One member works per round: the executor, then perhaps the reviewer, then the executor again. */
export const TeamRound = z.object({
  number: z.int().min(1),
  role: z.enum(TEAM_ROLES),
  reason: z.string().describe('Why this round began'),
  feedback: z.int().min(0).optional().describe('Feedback up to this number starts no further round'),
  has_early_review: z
    .boolean()
    .optional()
    .describe('The reviewer of the next round has begun, while the checks of this one run'),
});
export type TeamRound = z.infer<typeof TeamRound>;

export const TeamReview = z.object({
  state: z
    .enum(['none', 'planned', 'running', 'finished'])
    .describe(
      '`none`: the team has no reviewer. `planned`: an executor works, and a new commit gets a review. `finished`: no further review follows',
    ),
  reason: z
    .string()
    .nullable()
    .describe('With `none` and `finished`: why the newest commit has no review. Null when it has one'),
});
export type TeamReview = z.infer<typeof TeamReview>;

export const TeamView = z.object({
  id: Id,
  task_id: Id,
  attempt: z.int().min(1),
  name: z.string(),
  project_name: z.string().nullable(),
  strategy: z.enum(STRATEGIES),
  status: z.enum(TEAM_STATUSES),
  deployment_status: z.enum(DEPLOYMENT_STATUSES),
  confidence: z.number().min(0).max(1),
  classification: TaskClassification,
  members: z.array(TeamMember).max(16),
  round: TeamRound.nullable().optional().describe('The current or last round; null while the team waits'),
  review: TeamReview.optional().describe('Whether an agent reviews the work. Missing while the team waits'),
  queued: Queued.optional().describe('Set while the agent of the current round waits for a free slot'),
  missing: z
    .array(z.object({ role: z.string(), skills: z.array(z.string()), reason: z.string() }))
    .describe('The roles or skills that a waiting team needs'),
  reason: z.string().nullable(),
  waiting_for: z
    .string()
    .nullable()
    .optional()
    .describe('What must happen before it goes on; null when it has ended'),
  revision: Revision,
  created_at: Timestamp,
  updated_at: Timestamp,
});
export type TeamView = z.infer<typeof TeamView>;

const teamEvent = entityEvents('team', TeamView);
export const teamComposed = teamEvent('composed', 'Every seat has a profile, and the first round begins');
export const teamWaiting = teamEvent('waiting', 'A seat has no suitable profile yet');
export const teamChanged = teamEvent(
  'changed',
  'A deployment of the team has another status, another round began, or a person should review the result',
);
export const teamJoined = teamEvent('joined', 'The agent of a round is healthy');
export const teamDeployed = teamEvent('deployed', 'The agent of the first round is healthy');
export const teamWorking = teamEvent(
  'working',
  'An agent works on the task, for the first time or after a review',
);
export const teamCompleted = teamEvent('completed', 'Its work is done');
export const teamFailed = teamEvent(
  'failed',
  'An agent could not be deployed, or an administrator set this status',
);
export const teamCancelled = teamEvent(
  'cancelled',
  'Its issue was closed or lost its label, or an administrator cancelled it',
);

export const TeamOpportunity = z.object({
  type: z.literal('whoosh.team_opportunity.v1'),
  id: text(128),
  team_id: Id,
  task_id: Id,
  project: z.string(),
  role: z.enum(TEAM_ROLES),
  capabilities: z.array(z.string()).describe('The skills of the task. An agent needs most of them'),
});
export type TeamOpportunity = z.infer<typeof TeamOpportunity>;
export const teamOpportunities = message(
  'whoosh.team_opportunity.v1',
  'whoosh.v1.agents.team_opportunity.{id}',
  TeamOpportunity,
  'An open seat of a team, offered to all agents every 30 s until an agent claims it',
  { from: ['composer'], to: ['agent', 'operator'] },
);

export const CandidateScore = z.object({
  role: z.enum(TEAM_ROLES),
  agent_id: AgentId,
  score: z.number().min(0).max(1),
  parts: z.object({
    skills: z.number(),
    availability: z.number(),
    load: z.number(),
    track_record: z.number(),
  }),
  recent_seats: z
    .number()
    .min(0)
    .default(0)
    .describe('Seats with this role that the agent got lately. A seat counts half after each day'),
  qualified: z.boolean(),
  chosen: z.boolean(),
  reasons: z.array(z.string()),
});
/** Everything that led to a team. The composer can compute the same decision from it again. */
export const CompositionDecision = z.object({
  team_id: Id,
  task_id: Id,
  input: z.object({
    title: z.string(),
    body_excerpt: z.string(),
    body_sha256: z.string(),
    labels: z.array(z.string()),
    agents: z.array(
      z.object({
        agent_id: AgentId,
        capabilities: z.array(z.string()),
        status: z.string(),
        activity: z.string(),
        load: z.int(),
        completed: z.int(),
        failed: z.int(),
        recent_seats: z
          .record(z.string(), z.number())
          .default({})
          .describe('Seats that the agent got lately, by role. A seat counts half after each day'),
        model: z.string().nullable(),
        is_default: z.literal(true).optional(),
        is_builtin: z.literal(true).optional(),
        fallbacks: z.array(AgentId).optional(),
      }),
    ),
    claims: z
      .array(z.object({ role: z.enum(TEAM_ROLES), agent_id: AgentId }))
      .optional()
      .describe(
        'Running agents that claimed a seat. A suitable one gets it, even if another one has a better score',
      ),
    goal: TaskGoal.optional(),
    review: z
      .enum(REVIEW_RULES)
      .optional()
      .describe('The rule of the repository. Missing in decisions from before every change got a reviewer'),
  }),
  analysis: TaskAnalysis,
  weights: z.object({
    skills: z.number(),
    availability: z.number(),
    load: z.number(),
    track_record: z.number(),
  }),
  threshold: z.number(),
  candidates: z.array(CandidateScore),
  team: z.object({
    strategy: z.enum(STRATEGIES),
    members: z.array(
      z.object({
        role: z.enum(TEAM_ROLES),
        agent_id: AgentId.nullable(),
        score: z.number().nullable(),
        reasons: z.array(z.string()),
      }),
    ),
    confidence: z.number(),
  }),
  alternatives: z
    .array(
      z.object({
        members: z.array(z.object({ role: z.enum(TEAM_ROLES), agent_id: AgentId })),
        confidence: z.number(),
      }),
    )
    .nullable(),
  model: z.string().nullable().describe('The language models that were asked, separated by commas'),
  prompt_sha256: z
    .string()
    .nullable()
    .describe('The digest of the prompt; of several ones, the digest of their digests'),
  fallback_used: z.boolean(),
  decided_at: Timestamp,
});
export type CompositionDecision = z.infer<typeof CompositionDecision>;

export const listTeams = call('composer', 'team.list', {
  request: z.strictObject({
    ...ListRequest,
    ...RepositoryFilter,
    status: z.enum(TEAM_STATUSES).optional(),
    task_id: Id.optional(),
  }),
  reply: pageOf(TeamView),
  errors: [],
  description: 'Teams, newest first',
});
export const getTeam = call('composer', 'team.get', {
  request: ById,
  reply: TeamView,
  errors: ['not_found'],
  description: 'One team',
});
export const createTeam = keyedCall('composer', 'team.create', {
  request: z.strictObject({ task_id: Id, strategy: z.enum(STRATEGIES).optional() }),
  reply: TeamView,
  errors: ['not_found', 'conflict', 'failed_precondition'],
  description: 'Composes a team for a task without one; a task has one team per attempt',
});
export const analyzeTask = call('composer', 'team.analyze', {
  request: z.strictObject({
    title: text(500).min(1),
    body: z
      .string()
      .max(256 * 1024)
      .default(''),
    labels: z.array(text(64)).max(50).default([]),
  }),
  reply: z.object({ analysis: TaskAnalysis, candidates: z.array(CandidateScore) }),
  errors: ['disabled'],
  description: 'Analyses a text and scores the profiles, without creating a team',
});
export const getDecision = call('composer', 'team.decision', {
  request: ById,
  reply: CompositionDecision,
  errors: ['not_found'],
  description: 'The analysis, the scores and the result that led to a team',
});
export const claimSeat = call('composer', 'team.claim_seat', {
  request: z.strictObject({ id: Id, agent_id: AgentId, role: z.enum(TEAM_ROLES) }),
  reply: TeamView,
  errors: ['not_found', 'taken', 'not_qualified', 'failed_precondition', 'permission_denied'],
  description:
    'A registered agent claims an open seat for itself; the error `taken` names the holder. The agent gets an assignment next',
});
export const claimTask = call('composer', 'team.claim_task', {
  request: z.strictObject({
    repository_id: Id,
    number: z.int32().min(1).describe('Of the issue'),
    agent_id: AgentId.optional().describe('The agent of the token when left out. A service names the agent'),
  }),
  reply: TeamView,
  errors: ['not_found', 'taken', 'not_qualified', 'failed_precondition', 'permission_denied'],
  description: 'A registered agent takes a task: it claims the seat of the executor in its team',
});
export const setTeamStatus = keyedCall('composer', 'team.set_status', {
  callers: ['monitor'],
  request: z.strictObject({
    id: Id,
    status: z.enum(['completed', 'cancelled', 'failed']),
    reason: text(500).min(1),
  }),
  reply: TeamView,
  errors: ['not_found', 'failed_precondition'],
  description: 'An administrator ends a team',
});
