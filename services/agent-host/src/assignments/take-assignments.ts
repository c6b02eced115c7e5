import { setTimeout as wait } from 'node:timers/promises';
import { type assignments } from '@whoosh/contracts';
import { withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { type Activity } from '../status/domain/activity.ts';
import { type HostWork } from '../host-work.ts';
import { type RoundOptions, runRound } from '../run-round.ts';
import { withRetry } from '../with-retry.ts';
import { HeldAssignment } from './held-assignment.ts';
import { LastWorkFolder } from './last-work-folder.ts';

/** An agent may send 100 requests per minute. */
const POLL_INTERVAL_MS = 2_000;
const NO_SEAT = 'This agent works for teams only. Set the label of a task on the issue instead.';

/** Works on the tasks that the agent gets, one after another, until the process stops. */
export async function takeAssignments(work: HostWork): Promise<void> {
  const { session, signal, log, report } = work;
  const lastFolder = new LastWorkFolder(log);
  // After a restart, the agent still has the lease of its last task.
  let status: 'accepted' | 'offered' = 'accepted';
  while (!signal.aborted) {
    report({ state: 'idle' });
    const assignment = await withRetry(() => session.rest.assignment(status), signal, log);
    if (assignment !== undefined) {
      await workOn(assignment, work, lastFolder).catch((cause: unknown) => {
        if (signal.aborted) throw cause;
        log.warn({ err: cause, assignment: assignment.id }, 'assignment ended without a result');
      });
    }
    if (status === 'offered' || assignment !== undefined) await wait(POLL_INTERVAL_MS, undefined, { signal });
    status = 'offered';
  }
}

async function workOn(
  assignment: assignments.AssignmentView,
  work: HostWork,
  lastFolder: LastWorkFolder,
): Promise<void> {
  const { env, session, signal, log, report } = work;
  const { id, task_id: taskId, seat, epoch } = assignment;
  if (seat == null) {
    await session.rest.completeAssignment(assignment, { outcome: 'failed', summary: NO_SEAT });
    return;
  }
  log.info({ assignment: id, task: taskId, role: seat.role, epoch }, 'assignment accepted');
  report({ state: 'planning', taskId });
  await using held = await HeldAssignment.accept({
    session,
    assignment: { ...assignment, seat },
    signal,
    log,
  });
  const reportTask = (activity: Activity) => report({ ...activity, taskId });
  const round: RoundOptions = {
    env: { ...env, CHORUS_TASK_ATTEMPT: seat.attempt, WHOOSH_ROUND: seat.round },
    session: held,
    report: reportTask,
    signal: AbortSignal.any([signal, held.lost]),
    log,
    // Another agent may continue this task in the same work folder, and must not end the programs of this one.
    run: session.agentId,
    onFolder: (path) => lastFolder.replaceWith(path),
  };
  await withRemoteTrace(held.traceparent, () => runRound(round));
  const summary = 'Its result belongs to the task.';
  await withRetry(
    () => session.rest.completeAssignment(assignment, { outcome: 'done', summary }),
    signal,
    log,
  );
}
