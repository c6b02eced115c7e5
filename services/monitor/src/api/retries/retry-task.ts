import { type HandlerOf } from '@whoosh/bus';
import { CallError, principalName, taskDetails, type tasks } from '@whoosh/contracts';
import { idempotentCall } from '@whoosh/outbox';
import { type Requester, requesterOf } from '../../tasks/domain/requester.ts';
import { warningComment } from '../../tasks/domain/trigger-text.ts';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';
import { retryComment, whyNoRetry } from './domain/retry.ts';
import { asResult, type PrepareDeps, prepareRetry, refused } from './prepare-retry.ts';

interface Dependencies extends PrepareDeps, Shared {
  /** Starts the job that closes the pull request of the attempt before. */
  readonly reconcileNow: () => void;
}

interface Retry {
  readonly id: string;
  readonly attempt?: number | undefined;
  readonly requester: Requester;
  readonly cause: { readonly by: string; readonly causationId?: string | undefined };
  readonly options?: { readonly call: ReturnType<typeof idempotentCall> };
}

export function retryTask(deps: Dependencies): HandlerOf<typeof taskDetails.retryTask> {
  return (request, ctx) =>
    retry(
      { ...deps, forge: deps.forge.within(ctx.signal) },
      {
        ...request,
        requester: { ...requesterOf(ctx.principal), isRetry: true },
        cause: { by: principalName(ctx), causationId: ctx.requestId },
        options: { call: idempotentCall({ contract: taskDetails.retryTask, request, ctx }) },
      },
    );
}

/** For `@whoosh try again` after a closed pull request. Returns the reason when no attempt may start. */
export function retryAfterComment(deps: Dependencies) {
  return async ({ taskId: id, attempt }: AttemptKey, login: string): Promise<string | undefined> => {
    const requester = { name: login, isLogin: true, isRetry: true } as const;
    try {
      await retry(deps, { id, attempt, requester, cause: { by: `user:${login}` } });
      return undefined;
    } catch (error) {
      if (error instanceof CallError && error.code === 'failed_precondition') return error.message;
      throw error;
    }
  };
}

async function retry(deps: Dependencies, asked: Retry): Promise<tasks.TaskView> {
  const { db, writer, taskType, comments, clock, newId } = deps;
  const before = await taskStore.get(db, asked.id);
  const { id, attempt = before.attempt, requester, cause } = asked;
  if (attempt > before.attempt) throw refused(`The task has no attempt ${attempt}.`);
  const obstacle = whyNoRetry(before);
  // A refusal is thrown inside of the transaction, so that a repeated call gets its stored reply instead.
  const prepared =
    obstacle === undefined ? await prepareRetry(deps, before, requester).catch(asResult) : refused(obstacle);
  return writer.transaction(async (unit) => {
    const task = (await taskType.lock(unit.trx, { id })) ?? before;
    // Of two people who retry at once, the first starts the attempt.
    if (task.attempt > attempt) return taskStore.taskView(task);
    if (prepared instanceof CallError) throw prepared;
    const { content, trigger } = prepared;
    const isOutdated = ![before, content].some((each) => each.contentRevision === task.contentRevision);
    const reason = whyNoRetry(task) ?? (isOutdated ? 'Its issue has just changed. Try again.' : undefined);
    if (reason !== undefined) throw refused(reason);
    const start = { type: 'gesture', action: 'start', trigger, content } as const;
    const input = { ...start, newId: newId(), by: cause.by, at: clock.now() };
    const next = (await unit.change(taskType, { id }, () => input, cause)) ?? task;
    for (const comment of [retryComment(requester, task), warningComment(next, trigger)])
      await comments.ensureIn(unit, { taskId: id, attempt: next.attempt }, comment);
    unit.afterCommit(deps.reconcileNow);
    return taskStore.taskView(next);
  }, asked.options);
}
