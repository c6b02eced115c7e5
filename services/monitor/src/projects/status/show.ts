/** Stores the stage of a brief together with its events, the summary in its task and its comments. */
import { type briefs } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type UnitOfWork } from '@whoosh/outbox/entities';
import { jsonText } from '@whoosh/outbox';
import { sanitizeMarkdown } from '@whoosh/pull-request-text';
import { type Service } from '../../base/service.ts';
import { type Task } from '../../tasks/domain/task.ts';
import { type BriefFacts } from '../domain/facts.ts';
import { type BriefContext, type PartNeeds } from '../parts.ts';
import { closeMilestone } from '../progress/milestone.ts';
import { type DueBrief } from '../store.ts';
import {
  type Content,
  type Cost,
  costOfView,
  describeBrief,
  isSame,
  NO_FACTS,
  UNKNOWN_COST,
  withoutRevision,
} from './domain/brief.ts';
import { changedComments, type Shown, stuckKey } from './domain/comments.ts';
import { findEnd, judge, mayBeAccepted } from './domain/judge.ts';
import { summarize } from './domain/shorten.ts';
import { readProjectCost } from './read-cost.ts';
import { briefType, endBrief, findView } from './store.ts';

export type ShowDeps = Pick<Service, 'bus' | 'db' | 'writer' | 'clock' | 'log'> &
  Pick<PartNeeds, 'access' | 'comments' | 'taskType'>;

/** An edit of the status comment is a hint. Without this pause, a growing cost would keep the reconciliation running. */
const COST_INTERVAL_MS = 60_000;
const BY = { by: 'monitor' };

/** Stores the stage, and writes the comments. Returns whether anything is left to watch. */
export async function show(deps: ShowDeps, context: BriefContext, facts: BriefFacts): Promise<boolean> {
  const { db, writer, clock, taskType } = deps;
  const { due, task } = context;
  const isAccepted = mayBeAccepted(facts, task, due.attempt) && (await isClosedByWriter(deps, context));
  const judgement = judge(facts, { task, attempt: due.attempt, isAccepted });
  const described = storable(describeBrief({ ...due, task }, facts, judgement));
  const stored = await findView(db, task.id);
  const brief = { ...described, ...(await findCost(deps, described, stored)) };
  const { finish } = facts.build ?? {};
  const isFinal = finish?.state === 'open' && judgement.stage !== 'cancelled';
  const finalKeys = isFinal ? finish.needs.map(({ key }) => key) : [];
  if (judgement.stage === 'done') await closeMilestone(db, context.remote, due);
  const isWatched = await writer.transaction(async (unit) => {
    const present = await taskType.lock(unit.trx, { id: task.id });
    // The change of the task has made the brief due, and the next reconciliation has the facts that fit.
    if (present === undefined || findEnd(present, due.attempt) !== findEnd(task, due.attempt)) return true;
    await setStuck(deps, unit, due, null);
    const needs = storable(judgement.needs);
    await save(deps, unit, present, { brief, needs, finalKeys, label: facts.label, isComplete: true });
    if (judgement.attention === 'ended')
      await endBrief(unit.trx, due, clock.now(), judgement.stage === 'done');
    return judgement.attention === 'watched';
  });
  const hasEnded = !isWatched && judgement.stage === 'done' && stored?.stage !== 'done';
  if (hasEnded && finish?.result?.state === 'merged') await closeBrief(deps, context);
  return isWatched;
}

/** The merge of the result ends the brief, as that of a task's pull request does. This is tried once, because a person can reopen it. */
async function closeBrief({ log }: ShowDeps, { due, task, remote }: BriefContext): Promise<void> {
  if (task.issueState !== 'open' || task.attempt !== due.attempt) return;
  await remote.issues
    .close(due.issue)
    .catch((err: unknown) => log.warn({ err, task: task.id }, 'issue of a finished brief not closed'));
}

/** Shows a lasting failure of the reconciliation. All else stays as it was last seen. */
export async function showStuck(
  deps: ShowDeps,
  due: DueBrief,
  reason: string,
  isOwnText: boolean,
): Promise<void> {
  const { writer, taskType, comments } = deps;
  const what = due.pullRequest === null ? 'No pull request for the plan yet' : 'The plan cannot go on';
  const text = storable(`**${what}**: ${isOwnText ? reason : sanitizeMarkdown(reason)}`);
  await writer.transaction(async (unit) => {
    const task = await taskType.lock(unit.trx, { id: due.taskId });
    if (task?.attempt !== due.attempt) return;
    const stored = await findView(unit.trx, task.id);
    const known = stored?.attempt === due.attempt ? withoutRevision(stored) : undefined;
    const end = findEnd(task, due.attempt);
    const needs = end === undefined ? [{ key: stuckKey(await comments.listIn(unit, due)), text }] : [];
    const summary = {
      stage: end === undefined ? 'needs_you' : 'cancelled',
      text: end ?? 'an error stops the work',
    } as const;
    const blank = describeBrief({ ...due, task }, NO_FACTS, { ...summary, needs });
    const brief = {
      ...blank,
      ...UNKNOWN_COST,
      ...known,
      ...summary,
      needs: blank.needs,
      need_codes: blank.need_codes,
    };
    await setStuck(deps, unit, due, `${what}: ${reason}`);
    await save(deps, unit, task, { brief, needs, finalKeys: [], isComplete: end !== undefined });
  });
}

async function save(
  { clock, comments, taskType }: ShowDeps,
  unit: UnitOfWork,
  task: Task,
  shown: Omit<Shown, 'wait'>,
): Promise<void> {
  const { brief: content } = shown;
  const { id, attempt, stage, text } = content;
  const at = clock.now();
  const isCurrent = attempt === task.attempt;
  // A brief can become another kind of task, and then has no newer attempt that would replace the view.
  if (isCurrent || !workRules(task).leadsProject) {
    const view = await unit.change(briefType, id, () => ({ content, at }), BY);
    if (view === undefined) await unit.create(briefType, { content, at }, BY);
  }
  const reason = `the brief: ${stage.replaceAll('_', ' ')}, ${text}`;
  const input = { type: 'project', attempt, patch: { brief: summarize(content) }, reason, at } as const;
  await unit.change(taskType, { id }, () => input, BY);
  const key = { taskId: id, attempt };
  const wait = isCurrent ? task.providerWait : null;
  for (const comment of changedComments({ ...shown, wait }, await comments.listIn(unit, key)))
    await comments.ensureIn(unit, key, comment);
}

/** `stuck` switches the status between `completed` and `waiting`, so it is set only after the first council. */
async function setStuck(
  { clock, taskType }: ShowDeps,
  unit: UnitOfWork,
  { taskId: id, attempt }: DueBrief,
  reason: string | null,
): Promise<void> {
  const input = { type: 'stuck', attempt, reason, at: clock.now() } as const;
  const decide = ({ status, stuck }: Task) => (status === 'completed' || stuck !== null ? input : undefined);
  await unit.change(taskType, { id }, decide, BY);
}

async function findCost(
  deps: ShowDeps,
  described: Omit<Content, keyof Cost>,
  stored: briefs.BriefView | undefined,
): Promise<Cost> {
  if (stored === undefined) return await readProjectCost(deps, described.id);
  const known = costOfView(stored);
  const isRecent = deps.clock.now() - Date.parse(stored.updated_at) < COST_INTERVAL_MS;
  if (isRecent && isSame(stored, { ...described, ...known })) return known;
  const cost = await readProjectCost(deps, described.id);
  // The last known cost may be too low, and nothing corrects the comment of a finished project.
  return cost.cost_usd === null && described.stage !== 'done' ? known : cost;
}

/** The author of an issue can close it without write access. */
async function isClosedByWriter({ access }: ShowDeps, { due, remote }: BriefContext): Promise<boolean> {
  const { closer } = await remote.issues.getTimeline(due.issue);
  return closer != null && (await access.refusalOf(due.giteaId, closer)) === undefined;
}

/** A value must equal its stored form, or each reconciliation would store it again. */
function storable<Value>(value: Value): Value {
  return JSON.parse(jsonText(value)) as Value;
}
