import { type CallContext } from '@whoosh/bus';
import { CallError, type ReplyOf, type RequestOf, work as contract } from '@whoosh/contracts';
import { idempotentCall } from '@whoosh/outbox';
import { cleanText, isoTime, withoutControls } from '@whoosh/stdx';
import { type StatusComments } from '../../tasks/comments/status-comments.ts';
import { requesterOf } from '../../tasks/domain/requester.ts';
import { addFeedbackIn, type StoreFeedbackDeps } from '../../tasks/store-feedback.ts';
import { replyComment, whyNoAgent } from '../domain/reply.ts';

interface Dependencies extends StoreFeedbackDeps {
  readonly comments: StatusComments;
  readonly newId: () => string;
  readonly reconcileNow: () => void;
}

/** Stores the message as feedback, together with its comment on the issue. */
export function replyToTask(deps: Dependencies) {
  const { writer, taskType, work, comments, clock, newId, reconcileNow } = deps;
  return async (
    request: RequestOf<typeof contract.replyToTask>,
    ctx: CallContext,
  ): Promise<ReplyOf<typeof contract.replyToTask>> => {
    const { id: taskId } = request;
    const body = withoutControls(cleanText(request.body));
    const sender = requesterOf(ctx.principal);
    return writer.transaction(
      async (unit) => {
        const task = await taskType.lock(unit.trx, { id: taskId });
        if (task === undefined) throw new CallError('not_found', `There is no task ${taskId}.`);
        const key = { taskId, attempt: task.attempt };
        const reason = whyNoAgent(task, task.team);
        if (reason !== undefined)
          throw new CallError('failed_precondition', `No agent would get this message. ${reason}`);
        const [id, at] = [newId(), clock.now()];
        const message = { kind: 'comment', sourceId: `reply-${id}`, author: sender.name, body } as const;
        const feedback = await addFeedbackIn(unit, deps, task, [
          { ...message, path: null, line: null, createdAt: isoTime(at) },
        ]);
        await comments.ensureIn(unit, key, replyComment(id, sender, body));
        // A pull request that is ready becomes a draft again.
        await work.dueNow(unit.trx, key, at);
        unit.afterCommit(reconcileNow);
        return { attempt: task.attempt, feedback };
      },
      { call: idempotentCall({ contract: contract.replyToTask, request, ctx }) },
    );
  };
}
