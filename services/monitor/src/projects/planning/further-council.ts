/** The councils after the first one. One runs at a time, for a revision of an open pull request or for an amendment of the merged plan. */
import { councils, type project } from '@whoosh/contracts';
import { presentBranch } from '../../pull-requests/find-own-pull.ts';
import { findProjectBranch } from '../branch/store.ts';
import { type FurtherCouncil, isOpen, nextCouncil, type PlanPull, withUnplanned } from './domain/planning.ts';
import { reviewItemsForCouncil } from './domain/review-item.ts';
import { conflictText, failedText, failureReason, INTERRUPTED, notStartedText } from './domain/replies.ts';
import { publishAmendment, publishRevision } from './publish-result.ts';
import { findCouncil, readResult } from './read-council.ts';
import { reply, replyForCouncil, type Run } from './run.ts';
import { listOpenReviewItems, settleReviewItems } from './store.ts';

/** A council service of an earlier version ignores the request. */
const COUNCIL_START_WAIT_MS = 10 * 60_000;

/** Starts a council for the points that have had none, or says why not. */
export async function startCouncil(run: Run): Promise<void> {
  const { clock, db, due, record, remote } = run;
  const { state } = record;
  const open = await listOpenReviewItems(db, due);
  const fresh = reviewItemsForCouncil(open, state.lastPoint).filter(({ point }) => point > state.lastPoint);
  const last = fresh.at(-1);
  if (last === undefined) return;
  const next = nextCouncil(state, fresh);
  if (next.type !== 'revision' && next.type !== 'amendment') {
    if (next.type === 'no_plan' && last.point <= state.toldPoint) return;
    const place = next.type === 'revision_limit' ? next.pull.view.number : last.number;
    await reply(run, place, `plan_waits_${last.point}`, notStartedText(next, state.pulls[0]?.view.number));
    if (next.type === 'no_plan') return record.change({ toldPoint: last.point });
    const reason = 'No further council has started, because a limit is reached.';
    return record.change({
      lastPoint: last.point,
      unplanned: withUnplanned(state, fresh, { reason, isRevision: true }),
    });
  }
  const pull = next.type === 'revision' ? next.pull : undefined;
  const branch = pull?.branch ?? (await findAmendedBranch(run));
  const commit = await remote.branches.findCommit(branch);
  if (commit === undefined) throw new Error(`The branch ${branch} does not exist.`);
  const planNumber = state.planNumber + 1;
  const request = { plan_number: planNumber, kind: next.type };
  const number = pull?.view.number ?? null;
  await record.change({
    council: { request, requestedAt: clock.now(), pull: number, branch, commit, afterPoint: state.lastPoint },
    planNumber,
    lastPoint: last.point,
    automaticAmendments: state.automaticAmendments + Number(next.isAutomatic),
    ...(pull && { pulls: record.withPull({ ...pull, revisions: pull.revisions + 1 }) }),
  });
  await setRequest(run, request);
}

/** The branch that gets the steps. */
async function findAmendedBranch({ db, due, kickoff, remote }: Run): Promise<string> {
  return (
    (await findProjectBranch(db, due)) ?? presentBranch(remote, kickoff?.baseBranch ?? due.defaultBranch)
  );
}

/** Publishes the result of the council, or tells why it has none. Returns the council while it works. */
export async function followCouncil(
  run: Run,
  running: FurtherCouncil,
): Promise<councils.CouncilView | undefined> {
  const { bus, clock, record, task } = run;
  const { request } = running;
  if (task.planRequest?.plan_number !== request.plan_number) await setRequest(run, request);
  const council = await findCouncil(run, request.plan_number);
  if (council === undefined) {
    if (clock.now() - running.requestedAt < COUNCIL_START_WAIT_MS) return undefined;
    await setRequest(run, undefined);
    return fail(
      run,
      running,
      'the council service has not formed it. An operator must check that service, and update it if it is older',
    );
  }
  await record.change({ councilId: council.id });
  if (council.status === 'completed') return publish(run, running, council.id);
  const pull = record.findPull(running.pull);
  const isRunning = council.status === 'forming' || council.status === 'active';
  if (pull !== undefined && !isOpen(pull)) {
    if (isRunning)
      await bus.call(councils.cancelCouncil, {
        id: council.id,
        reason: `its pull request is ${pull.view.state}`,
      });
    return interrupt(run, running, pull);
  }
  return isRunning
    ? council
    : fail(run, running, failureReason(council.reason ?? `it was ${council.status}`));
}

async function publish(run: Run, running: FurtherCouncil, councilId: string): Promise<undefined> {
  const { record } = run;
  const result = await readResult(run, councilId);
  if (result.secrets.length > 0)
    return fail(
      run,
      running,
      `its documents contain a secret (${result.secrets.join(', ')}), which you should revoke`,
    );
  const pull = record.findPull(running.pull);
  const completed = { ...result, ...running, councilId };
  const obstacle = await (pull === undefined
    ? publishAmendment(run, completed, await findAmendedBranch(run))
    : publishRevision(run, completed, pull));
  if (obstacle === undefined) return undefined;
  if ('ended' in obstacle) return interrupt(run, running, obstacle.ended);
  await replyForCouncil(run, running.pull, conflictText(obstacle.conflicts));
  await record.change({ council: null, lastPoint: running.afterPoint });
  return undefined;
}

/** @param why Markdown */
async function fail(run: Run, { pull, afterPoint }: FurtherCouncil, why: string): Promise<undefined> {
  const { db, due, record } = run;
  const { state } = record;
  const points = (await listOpenReviewItems(db, due)).filter(
    ({ point }) => point > afterPoint && point <= state.lastPoint,
  );
  const isRevision = pull !== null;
  const reason = `The council failed: ${why}`;
  const unplanned = withUnplanned(state, points, { reason, isRevision });
  // On the brief, the need says the same.
  if (isRevision || unplanned === null) await replyForCouncil(run, pull, failedText(why, isRevision));
  await record.change({ council: null, unplanned });
  return undefined;
}

/** The pull request was merged or closed during its revision. */
async function interrupt(run: Run, { afterPoint }: FurtherCouncil, { view }: PlanPull): Promise<undefined> {
  const { clock, db, due, record } = run;
  const { pulls, lastPoint } = record.state;
  const way =
    view.state === 'merged' ? 'merged' : pulls[0]?.view.number === view.number ? 'closed' : 'dropped';
  await replyForCouncil(run, view.number, INTERRUPTED[way]);
  const open = await listOpenReviewItems(db, due);
  const dropped = open.filter(({ point, number }) => point <= lastPoint || number === view.number);
  await (way === 'dropped'
    ? record.change({ council: null }, (trx) => settleReviewItems(trx, due, dropped, clock.now()))
    : record.change({ council: null, lastPoint: afterPoint, toldPoint: open.at(-1)?.point ?? 0 }));
  return undefined;
}

/** The council service forms a council for each new request. */
async function setRequest(
  { clock, due, taskType, writer }: Run,
  planRequest: project.PlanRequest | undefined,
): Promise<void> {
  const reason =
    planRequest === undefined
      ? 'no council was formed'
      : `a council is asked for the plan's ${planRequest.kind}`;
  const input = {
    type: 'project',
    attempt: due.attempt,
    patch: { planRequest },
    reason,
    at: clock.now(),
  } as const;
  await writer.transaction((unit) =>
    unit.change(taskType, { id: due.taskId }, () => input, { by: 'monitor' }),
  );
}
