import { type HandlerOf } from '@whoosh/bus';
import { CallError, principalName, taskDetails } from '@whoosh/contracts';
import { idempotentCall } from '@whoosh/outbox';
import { requesterOf } from '../../tasks/domain/requester.ts';
import { warningComment } from '../../tasks/domain/trigger-text.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';
import { retryComment, whyNoRetry } from './domain/retry.ts';
import { asResult, type PrepareDeps, prepareRetry, refused } from './prepare-retry.ts';

interface Dependencies extends PrepareDeps, Shared {
  /** Starts the job that closes the pull request of the attempt before. */
  readonly reconcileNow: () => void;
}

export function retryTask(deps: Dependencies): HandlerOf<typeof taskDetails.retryTask> {
  const { db, writer, taskType, comments, clock, newId } = deps;
  return async (request, ctx) => {
    const before = await taskStore.get(db, request.id);
    const { id, attempt = before.attempt } = request;
    if (attempt > before.attempt) throw refused(`The task has no attempt ${attempt}.`);
    const requester = { ...requesterOf(ctx.principal), isRetry: true } as const;
    const obstacle = whyNoRetry(before);
    // A refusal is thrown inside of the transaction, so that a repeated call gets its stored reply instead.
    const prepared =
      obstacle === undefined
        ? await prepareRetry({ ...deps, forge: deps.forge.within(ctx.signal) }, before, requester).catch(
            asResult,
          )
        : refused(obstacle);
    return writer.transaction(
      async (unit) => {
        const task = (await taskType.lock(unit.trx, { id })) ?? before;
        // Of two people who retry at once, the first starts the attempt.
        if (task.attempt > attempt) return taskStore.taskView(task);
        if (prepared instanceof CallError) throw prepared;
        const { content, trigger } = prepared;
        const isOutdated = ![before, content].some((each) => each.contentRevision === task.contentRevision);
        const reason =
          whyNoRetry(task) ?? (isOutdated ? 'Its issue has just changed. Try again.' : undefined);
        if (reason !== undefined) throw refused(reason);
        const by = principalName(ctx);
        const start = { type: 'gesture', action: 'start', trigger, content } as const;
        const input = { ...start, newId: newId(), by, at: clock.now() };
        const next =
          (await unit.change(taskType, { id }, () => input, { by, causationId: ctx.requestId })) ?? task;
        for (const comment of [retryComment(requester, task), warningComment(next, trigger)])
          await comments.ensureIn(unit, { taskId: id, attempt: next.attempt }, comment);
        unit.afterCommit(deps.reconcileNow);
        return taskStore.taskView(next);
      },
      { call: idempotentCall({ contract: taskDetails.retryTask, request, ctx }) },
    );
  };
}
