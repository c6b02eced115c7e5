/** The stored view of a brief. It shows the newest attempt, and its revision goes on across attempts. */
import { briefs, type Change, type EventContract } from '@whoosh/contracts';
import { canonicalJson, type Instant, isoTime } from '@whoosh/stdx';
import { type Task } from '../../../tasks/domain/task.ts';
import { type BriefFacts } from '../../domain/facts.ts';
import { type Judgement } from './judge.ts';
import { isRunning } from './progress-text.ts';

export type Cost = Pick<briefs.BriefView, 'cost_usd' | 'estimated_usd' | 'budget_usd'>;
export type Content = Omit<briefs.BriefView, 'revision' | 'created_at' | 'updated_at'>;

export interface BriefInput {
  readonly content: Content;
  readonly at: Instant;
}

export interface BriefStep {
  readonly brief: briefs.BriefView;
  readonly event: EventContract<briefs.BriefView & { change: Change }>;
  readonly change: Omit<Change, 'by'>;
}

/** Where a brief is. */
export interface Place {
  readonly task: Pick<Task, 'id' | 'repository' | 'title' | 'url'>;
  readonly attempt: number;
  readonly repositoryId: string;
  readonly issue: number;
}

const STEP_CHANGES: Record<briefs.StepView['status'], string> = {
  waiting: 'waits',
  in_work: 'is in work',
  in_review: 'is in review',
  merged: 'is merged',
  unchanged: 'has finished without a change',
  skipped: 'is skipped',
  failed: 'has failed',
  dropped: 'is dropped from the plan',
};

export const UNKNOWN_COST: Cost = { cost_usd: null, budget_usd: null };

export const NO_FACTS: BriefFacts = {
  planning: {
    state: 'council',
    needs: [],
    councilId: null,
    activity: null,
    question: null,
    pullRequest: null,
    amendment: null,
    merged: null,
  },
  planProblem: null,
  build: null,
};

/** Undefined when nothing changes. */
export function stepBrief(
  before: briefs.BriefView | undefined,
  { content, at }: BriefInput,
): BriefStep | undefined {
  if (before !== undefined && (before.attempt > content.attempt || isSame(before, content))) return undefined;
  const now = isoTime(at);
  const revision = (before?.revision ?? 0) + 1;
  const isSameStage = before?.stage === content.stage && before.attempt === content.attempt;
  return {
    brief: { ...content, revision, created_at: before?.created_at ?? now, updated_at: now },
    event: isSameStage ? briefs.briefChanged : briefs.briefStageChanged,
    change: {
      from: before?.stage ?? null,
      to: content.stage,
      reason: describeChange(before?.attempt === content.attempt ? before : undefined, content),
    },
  };
}

/** What is new, in plain text. Empty when only details have changed, such as the cost. */
function describeChange(
  before: briefs.BriefView | undefined,
  { stage, text, steps, council_activity: activity }: Content,
): string {
  const moved = steps.filter(
    ({ step, status }) => status !== (before?.steps.find((old) => old.step === step)?.status ?? 'waiting'),
  );
  return [
    ...moved.map(({ step, title, status }) => `step ${step} "${title}" ${STEP_CHANGES[status]}`),
    ...(activity === null || activity === text || activity === before?.council_activity ? [] : [activity]),
    ...(stage === before?.stage && text === before.text ? [] : [text]),
  ].join('; ');
}

export function isSame(view: briefs.BriefView, content: Content): boolean {
  return canonicalJson(withoutRevision(view)) === canonicalJson(content);
}

export function withoutRevision(view: briefs.BriefView): Content {
  const { revision: _revision, created_at: _created, updated_at: _updated, ...content } = view;
  return content;
}

export function costOfView({ cost_usd, estimated_usd, budget_usd }: Cost): Cost {
  return { cost_usd, budget_usd, ...(estimated_usd !== undefined && { estimated_usd }) };
}

export function describeBrief(
  { task, attempt, repositoryId, issue }: Place,
  { planning, build }: BriefFacts,
  { stage, text, needs }: Omit<Judgement, 'attention'>,
): Omit<Content, keyof Cost> {
  const target = build?.project.target;
  const isOver = stage === 'done' || stage === 'cancelled';
  return {
    id: task.id,
    attempt,
    repository_id: repositoryId,
    repository: task.repository ?? '',
    number: issue,
    title: task.title,
    url: task.url,
    stage,
    text,
    needs: needs.map((need) => need.text),
    need_codes: needs.map(({ key, issues = [], review }) => ({
      key,
      issues: [...issues],
      ...(review && { review }),
    })),
    council_id: planning.councilId,
    council_activity: isOver ? null : planning.activity,
    question: planning.question,
    plan: planning.pullRequest,
    amendment: planning.amendment,
    ...(planning.proposed && { proposed: planning.proposed }),
    project_branch: target?.isProjectBranch === true ? target.branch : null,
    result: build?.finish.result ?? null,
    ...(build?.finish.product && { product: build.finish.product }),
    milestone_url: build?.steps.milestoneUrl ?? null,
    steps: [...(build?.steps.steps ?? [])],
    criteria: markPending(build?.finish.criteria ?? [], build?.steps.steps ?? []),
    // A person who accepts the product has judged all that was open.
    open: stage === 'done' && build?.finish.state !== 'verified' ? [] : [...(build?.finish.open ?? [])],
    tested_commit: build?.criteria.testedCommit ?? null,
  };
}

/** A test fails until its steps are built, which is no reason for alarm. */
export function markPending(
  criteria: readonly briefs.CriterionView[],
  steps: readonly briefs.StepView[],
): briefs.CriterionView[] {
  const unbuilt = steps
    .filter((step) => step.kind === 'planned' && (step.status === 'waiting' || isRunning(step)))
    .flatMap((step) => step.criteria);
  return criteria.map((one) =>
    one.status === 'failed' && unbuilt.includes(one.id)
      ? { ...one, status: 'unknown', is_pending: true, evidence: null }
      : one,
  );
}
