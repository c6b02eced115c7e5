/** The part of a reconciliation that leads from the councils of a brief to its merged plan. */
import { posix } from 'node:path';
import { councils } from '@whoosh/contracts';
import { ForgeError, isUnavailableAfter } from '@whoosh/forge';
import { inTraceOf, storedError } from '@whoosh/outbox';
import { assert, type Instant } from '@whoosh/stdx';
import { isLasting } from '../../base/domain/blocked.ts';
import { escape } from '../../base/domain/markdown.ts';
import { OPEN_INTERVAL_MS, retryTime } from '../../base/domain/planned-time.ts';
import { readBriefText } from '../brief-text.ts';
import { type Need, type PlanningFacts } from '../domain/facts.ts';
import { type BriefContext } from '../parts.ts';
import { textDigest } from './domain/brief-edit.ts';
import { activityText, endedNeed, pullNeeds, unplannedNeeds } from './domain/needs.ts';
import { planFolder } from './domain/plan-files.ts';
import { isOpen, questionView } from './domain/planning.ts';
import { reviewItemsForCouncil } from './domain/review-item.ts';
import { questionText } from './domain/question.ts';
import { followEdit } from './follow-edit.ts';
import { followProjectBranch, followPull, storePlanState } from './follow-pull.ts';
import { followCouncil, startCouncil } from './further-council.ts';
import { collectComments } from './collect-comments.ts';
import { findKickoff } from './kickoff-store.ts';
import { adoptPull, openPlan } from './open-plan.ts';
import { hasEndedWithoutPlan, isLive, type PlanningDeps, type Run } from './run.ts';
import {
  ensureFolder,
  findPlanning,
  listOpenReviewItems,
  markRead,
  PlanningRecord,
  saveQuestion,
  type StoredPlanning,
} from './store.ts';
import { readBranch } from '../branch/store.ts';
import { describedBrief } from './describe-pull.ts';

/** Without a hint, each regular reconciliation reads the issue and the pull requests. */
const READ_INTERVAL_MS = OPEN_INTERVAL_MS - 10_000;

export async function planBrief(deps: PlanningDeps, context: BriefContext): Promise<PlanningFacts> {
  const { db } = deps;
  const { due, task } = context;
  const [stored, kickoff] = await Promise.all([findPlanning(db, due), findKickoff(db, due)]);
  assert(stored, 'a due brief has a row');
  // An earlier version has stored only the path of the steps.
  const folder =
    kickoff?.planPath != null
      ? posix.dirname(kickoff.planPath)
      : (stored.folder ??
        (await ensureFolder(
          db,
          due,
          planFolder(due.issue, (await readBriefText(db, due)).title, due.attempt),
        )));
  const record = new PlanningRecord(db, due, stored.state);
  const { label, branch } = await readBranch(db, due);
  const run: Run = {
    ...deps,
    ...context,
    record,
    kickoff,
    folder,
    question: stored.question,
    isLive: isLive(task, due),
    mergesSteps: label?.state === 'granted' && branch?.state !== 'merged',
  };
  await ensureFirstPull(run);
  const further = await withoutStoppingSteps(run, () => moveOn(run, stored));
  return factsOf(run, further ?? (await findFirstCouncil(run)));
}

async function ensureFirstPull(run: Run): Promise<void> {
  const { db, due, kickoff, record } = run;
  if (kickoff === undefined || record.state.pulls.length > 0 || record.state.withoutPull !== null) return;
  // Outside agents can complete a council while its question is open.
  await endQuestion(run);
  if (kickoff.pullRequest !== null) await adoptPull(run, kickoff, kickoff.pullRequest);
  else if (run.isLive)
    await inTraceOf({ db, service: 'monitor', entityId: due.taskId }, 'open kickoff', () =>
      openPlan(run, kickoff),
    );
}

/** Returns the further council that works. */
async function moveOn(run: Run, stored: StoredPlanning): Promise<councils.CouncilView | undefined> {
  const { record } = run;
  await readChanges(run, stored);
  if (!run.isLive) return undefined;
  await followProjectBranch(run);
  const council = record.state.council === null ? undefined : await followCouncil(run, record.state.council);
  await storePlanState(run);
  if (record.state.council === null && (record.state.pulls.length > 0 || hasEndedWithoutPlan(run)))
    await startCouncil(run);
  return council;
}

/** Reads the issue and the pull requests that have had a hint. */
async function readChanges(run: Run, { unread, reviewItemsSince }: StoredPlanning): Promise<void> {
  const { clock, db, due, record, task } = run;
  const now = clock.now();
  const { readAt } = record.state;
  const isQuestionOver = run.question?.state === 'open' && now >= Date.parse(run.question.answer_by);
  const readsAll = readAt === null || Math.abs(now - readAt) >= READ_INTERVAL_MS || isQuestionOver;
  const numbers = readsAll || due.issue in unread ? [due.issue] : [];
  for (const pull of record.state.pulls) {
    const { number, state } = pull.view;
    const isOutdated = isOpen(pull) && !pull.described.endsWith(` ${describedBrief(run)}`);
    if (!(number in unread) && !isOutdated && !(readsAll && state !== 'merged')) continue;
    if ((await followPull(run, pull)) !== undefined) numbers.push(number);
  }
  await storePlanState(run);
  if (run.isLive) {
    // An edit that an earlier version has seen starts no council.
    if (readAt === null && reviewItemsSince !== null) await record.change({ judgedText: textDigest(task) });
    await followEdit(run);
    if (await collectComments(run, numbers, reviewItemsSince)) await markRead(db, due, unread);
  } else await markRead(db, due, unread);
  if (isQuestionOver || !run.isLive) await endQuestion(run);
  if (readAt === null && run.kickoff === undefined) {
    // The first council has these points from its beginning.
    const lastPoint = reviewItemsForCouncil(await listOpenReviewItems(db, due), 0).at(-1)?.point ?? 0;
    await record.change({ readAt: now, lastPoint });
  } else if (readsAll) await record.change({ readAt: now });
}

async function endQuestion(run: Run): Promise<void> {
  if (run.question?.state !== 'open') return;
  run.question = { ...run.question, state: 'proposal_holds' };
  await saveQuestion(run.db, run.due, run.question);
}

/** After the merge of the plan, a failure here concerns only an amendment. It becomes a need, and the steps go on. */
async function withoutStoppingSteps<Result>(
  run: Run,
  act: () => Promise<Result>,
): Promise<Result | undefined> {
  const { clock, due, forge, log, record } = run;
  try {
    const result = await act();
    await record.change({ failure: null });
    return result;
  } catch (error) {
    if (run.kickoff?.mergedAt == null) throw error;
    if (error instanceof ForgeError && (await isUnavailableAfter(forge, error))) throw error;
    log.warn({ err: error, task: due.taskId }, 'amendment not reconciled, trying again later');
    const failures = record.state.failure?.count ?? 0;
    const text = isLasting(error, { failures }) ? storedError(error) : null;
    const retryAt = retryTime(clock.now(), failures);
    await record.change({ failure: { count: failures + 1, text, retryAt } });
    return undefined;
  }
}

/** Undefined after it has completed. While it works, its activity is not worth a failed reconciliation. */
async function findFirstCouncil(run: Run): Promise<councils.CouncilView | undefined> {
  const { bus, kickoff, task } = run;
  if (!run.isLive || kickoff !== undefined || task.councilId === null) return undefined;
  const council = bus.call(councils.getCouncil, { id: task.councilId });
  return hasEndedWithoutPlan(run) ? council : council.catch(() => undefined);
}

function factsOf(run: Run, council: councils.CouncilView | undefined): PlanningFacts {
  const { due, folder, kickoff, question, task } = run;
  const { state } = run.record;
  const [first, ...amendments] = state.pulls;
  const hasEnded = council?.status === 'failed' || council?.status === 'cancelled';
  const isFirstRunning = first === undefined && state.withoutPull === null && !hasEnded;
  const isRunning = run.isLive && (isFirstRunning || state.council !== null);
  const needs: Need[] = [
    ...pullNeeds(state),
    ...unplannedNeeds(state),
    ...(hasEnded ? [endedNeed(council)] : []),
  ];
  const times: Instant[] = [];
  if (question?.state === 'open' && isRunning) {
    needs.push({ key: 'question', text: questionText(question) });
    times.push(Date.parse(question.answer_by));
  }
  if (state.failure !== null) times.push(state.failure.retryAt);
  if (state.failure?.text != null) {
    const text = `**The plan cannot be amended at present**: ${escape(state.failure.text).replace(/\.$/, '')}. WHOOSH tries again, and the steps go on.`;
    needs.push({ key: `amendment_stuck_${state.planNumber}`, text });
  }
  const merged =
    kickoff?.mergedAt == null
      ? null
      : {
          councilId: kickoff.councilId,
          baseBranch: kickoff.baseBranch,
          folder,
          planPath: kickoff.planPath,
          at: kickoff.mergedAt,
        };
  const work = ({ revision: 'revises', amendment: 'amends', first: 'writes' } as const)[
    state.council?.request.kind ?? 'first'
  ];
  const open = state.pulls.findLast(isOpen);
  const waiting = first !== undefined && isOpen(first) ? 'in_review' : 'halted';
  return {
    state: merged !== null ? 'merged' : isRunning ? 'council' : waiting,
    needs: run.isLive ? needs : [],
    ...(times.length > 0 && { dueAt: Math.min(...times) }),
    councilId:
      state.councilId ?? kickoff?.councilId ?? (task.attempt === due.attempt ? task.councilId : null),
    activity:
      isRunning && state.failure?.text == null
        ? activityText(council, work, question?.state === 'open')
        : null,
    question: question && questionView(question),
    pullRequest: first?.view ?? null,
    amendment: amendments.findLast(isOpen)?.view ?? null,
    proposed: run.isLive && open?.proposed ? { ...open.proposed, pull_request: open.view.number } : undefined,
    merged,
    amended: amendments
      .filter(({ view }) => view.state === 'merged')
      .map(({ view, changes = [] }) => ({ pull_request: view.number, changes: [...changes] })),
    lacksChange: state.unplanned !== null,
    hasFailed: run.isLive && state.failure !== null,
  };
}
