/** The life of a Design Brief, from its council to the verified product. Its id is that of its task. */
import * as z from 'zod';
import { CriterionId, RecordedCommand } from './acceptance.ts';
import { ById, Id, ListRequest, pageOf, RepositoryFilter, Revision, Timestamp } from './common.ts';
import { call, entityEvents } from './define.ts';
import { Preview } from './previews.ts';
import { Screenshot } from './proof.ts';
import {
  AdoptedComment,
  BriefStage,
  BriefSummary,
  CorrectionCause,
  Criterion,
  Remark,
  StepKind,
  StepStatus,
} from './project.ts';
import { PullRequestView, TaskOrder } from './tasks.ts';
import { text } from './text.ts';

/** With this label on a brief, WHOOSH merges the steps into a branch of the project. */
export { PROJECT_BRANCH_LABEL } from './task-needs.ts';
/** How often the gaps of a trial become steps. */
export const GAP_ROUNDS_MAX = 2;
export const QUESTION_CHARACTERS_MAX = 2_000;

export const StepView = z.object({
  step: z.int().min(1),
  id: z.string().describe('As in the plan'),
  kind: StepKind,
  corrects: CorrectionCause.optional(),
  title: z.string(),
  depends_on: z.array(z.int()).describe('The numbers of steps'),
  criteria: z.array(CriterionId),
  status: StepStatus,
  reason: z.string().nullable().describe('Why it waits, or how it has ended, in plain text'),
  issue: z.int().nullable(),
  task_id: Id.nullable(),
  pull_request: PullRequestView.nullable(),
});
export type StepView = z.infer<typeof StepView>;

export const CriterionView = Criterion.extend({
  status: z
    .enum(['passed', 'failed', 'unknown', 'for_person'])
    .describe('`unknown`: nothing has tested it on the present commit'),
  is_pending: z
    .boolean()
    .optional()
    .describe('With `unknown`: its test does not pass yet, because its steps are not built'),
  evidence: z.string().nullable().describe('Plain text: what was run, and its outcome'),
});
export type CriterionView = z.infer<typeof CriterionView>;

export const Question = z.object({
  text: z.string(),
  proposal: z.string(),
  state: z.enum(['open', 'answered', 'proposal_holds']),
  answer_by: Timestamp.describe('Without a reply until then, the proposal holds'),
  answer: z.string().nullable(),
});
export type Question = z.infer<typeof Question>;

/** What a person needs to judge the open pull request of a plan or an amendment. Texts are plain, and long ones are shortened. */
export const ProposedPlan = z.object({
  pull_request: z.int(),
  changes: z.array(z.string()).optional().describe('Only for an amendment, as Markdown. Commands come first'),
  problems: z.array(z.string()).describe('Why WHOOSH cannot build it'),
  summary: z.string().nullable(),
  on_merge: z.string().describe('What the merge starts and who merges what, as Markdown'),
  steps: z
    .array(StepView.pick({ step: true, title: true, depends_on: true, criteria: true }))
    .describe('Numbered as in the pull request'),
  criteria: z.array(Criterion),
  assumptions: z.array(z.string()),
  out_of_scope: z.array(z.string()),
  open_questions: z.array(z.string()),
  dissent: z.array(z.string()),
  commands: z.string().describe('The acceptance tests that the merge allows, as a shell script'),
  rules_file: z.string().nullable().describe('The `.whoosh.yaml` that the merge adds or changes'),
});
export type ProposedPlan = z.infer<typeof ProposedPlan>;

/** What a person needs to judge the result, beside its criteria. */
export const Product = z.object({
  commit: z.string(),
  branch: z.string(),
  summary: z.string().nullable(),
  trial: z
    .object({
      issue: z.int(),
      commit: z.string(),
      start: z.array(z.string()),
      transcript: z.array(RecordedCommand),
      preview: Preview.optional(),
      screenshots: z.array(Screenshot).describe("The agent's own"),
    })
    .nullable()
    .describe('The newest one with a report'),
  table: z.array(
    z.object({
      name: z.string(),
      state: z.enum(['success', 'pending', 'failure']),
      lines: z.array(z.string()).describe('Markdown'),
    }),
  ),
  remarks: z.array(
    Remark.extend({ is_settled: z.boolean().describe('The trial has found that it no longer applies') }),
  ),
  warnings: z
    .array(z.object({ text: z.string(), pull_requests: z.array(z.int()) }))
    .optional()
    .describe('Those of the merged steps, such as a migration'),
  amendments: z
    .array(z.object({ pull_request: z.int(), changes: z.array(z.string()).describe('Markdown') }))
    .optional()
    .describe('The merged ones, oldest first'),
});
export type Product = z.infer<typeof Product>;

export const BriefView = z.object({
  id: Id,
  attempt: z.int().min(1),
  repository_id: Id,
  repository: z.string(),
  number: z.int(),
  title: z.string(),
  url: z.string().nullable(),
  ...BriefSummary.shape,
  council_id: Id.nullable().describe('The newest council'),
  council_activity: z.string().nullable().describe('What a running council does, in plain text'),
  question: Question.nullable(),
  plan: PullRequestView.nullable(),
  amendment: PullRequestView.nullable().describe('The open pull request that changes the merged plan'),
  proposed: ProposedPlan.optional().describe('While a plan or an amendment waits for its merge'),
  project_branch: z.string().nullable().describe('Null: a person merges each step'),
  result: PullRequestView.nullable().describe('The pull request of the project branch'),
  product: Product.optional().describe('After the trial'),
  milestone_url: z.string().nullable(),
  steps: z.array(StepView),
  criteria: z.array(CriterionView),
  open: z.array(z.string()).describe('What is not done or not known, as Markdown'),
  tested_commit: z.string().nullable().describe('Where the acceptance tests ran last'),
  cost_usd: z.number().nullable().describe('Of the councils and all steps. Null when it is unknown'),
  estimated_usd: z.number().optional().describe('The part of `cost_usd` that is an estimate'),
  budget_usd: z.number().nullable(),
  is_shortened: z
    .boolean()
    .optional()
    .describe('In events and lists: texts are cut or lists are left out to fit. `brief.get` has them all'),
  revision: Revision,
  created_at: Timestamp,
  updated_at: Timestamp,
});
export type BriefView = z.infer<typeof BriefView>;

const briefEvent = entityEvents('brief', BriefView);
export const briefStageChanged = briefEvent('stage_changed', 'It has begun, or has reached another stage');
export const briefChanged = briefEvent('changed', 'Its steps, criteria or needs have changed within a stage');

export const listBriefs = call('monitor', 'brief.list', {
  request: z.strictObject({
    ...ListRequest,
    ...RepositoryFilter,
    repository_id: Id.optional(),
    stage: BriefStage.optional(),
  }),
  reply: pageOf(BriefView),
  errors: [],
  description: 'Design Briefs with their steps and criteria, newest first',
});
export const getBrief = call('monitor', 'brief.get', {
  request: ById,
  reply: BriefView,
  errors: ['not_found'],
  description: 'The stage, the steps and the criteria of a Design Brief. Its id is that of its task',
});

export const getPicture = call('monitor', 'brief.get_picture', {
  request: z.strictObject({ id: Id, picture_id: Screenshot.shape.id }),
  reply: z.object({ content: z.string().describe('The image, in Base64') }),
  errors: ['not_found', 'permission_denied'],
  description: 'A screenshot that `product.trial` of a Design Brief names',
});

/** Something that the council must consider and answer. */
export const Point = z.object({
  point: z.int().min(1).describe('Counts the points of one attempt'),
  kind: z.enum(['comment', 'review', 'line_comment', 'failed_step', 'changed_brief']),
  author: z.string().nullable().describe('A user with write access. Null when WHOOSH reports it'),
  body: z.string(),
  path: z.string().nullable(),
  line: z.int().nullable(),
});
export type Point = z.infer<typeof Point>;

/** What the members of the present council need. They read it before each turn. */
export const PlanningInput = z.object({
  attempt: z.int().min(1),
  plan_number: z.int().min(1),
  brief: TaskOrder.describe('The newest text that a user with write access stands for'),
  folder: z.string().describe('Where the files of the plan are committed'),
  branch: z.string().describe('What the members read. After the first council, it has the present plan'),
  points: z.array(Point).describe('Those that no earlier council has answered, oldest first'),
  comments: z.array(AdoptedComment).optional().describe('What earlier councils have followed, oldest first'),
  question: Question.nullable(),
  finished_plans: z
    .array(z.string())
    .optional()
    .describe('The folders of the finished projects of the repository'),
  may_ask: z.boolean().describe('False after the one question, and when nobody could read it'),
  steps: z
    .array(StepView.pick({ id: true, title: true, status: true, reason: true }))
    .describe('For an amendment: how far the work is'),
});
export type PlanningInput = z.infer<typeof PlanningInput>;

export const getPlanningInput = call('monitor', 'brief.get_input', {
  request: ById,
  reply: PlanningInput,
  errors: ['not_found', 'permission_denied', 'failed_precondition'],
  description: 'The brief, the comments and reviews of people, and the place of the plan, for its council',
});
export const askQuestion = call('monitor', 'brief.ask', {
  request: z.strictObject({
    id: Id,
    text: text(QUESTION_CHARACTERS_MAX).min(1),
    proposal: text(QUESTION_CHARACTERS_MAX).min(1),
  }),
  reply: Question,
  errors: ['not_found', 'permission_denied', 'failed_precondition'],
  description:
    'A member of the council asks the one question that decides the design. A further request returns the first question',
});
