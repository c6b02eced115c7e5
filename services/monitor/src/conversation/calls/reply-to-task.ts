import { type HandlerOf } from '@whoosh/bus';
import { CallError, work as contract } from '@whoosh/contracts';
import { idempotentCall } from '@whoosh/outbox';
import { cleanText, isoTime, withoutControls } from '@whoosh/stdx';
import { requesterOf } from '../../tasks/domain/requester.ts';
import { type Shared } from '../../tasks/shared.ts';
import { addFeedbackIn, type StoreFeedbackDeps } from '../../tasks/store-feedback.ts';
import * as workStore from '../../tasks/work-store.ts';
import { replyComment, whyNoAgent } from '../domain/reply.ts';
import { readConsents } from '../../tasks/consent-store.ts';
import { standingConsents } from '../../tasks/domain/standing-consents.ts';
import { offerAfter } from '../domain/consent.ts';

interface Dependencies extends StoreFeedbackDeps, Shared {
  readonly reconcileNow: () => void;
}

/** Stores the message as feedback, together with its comment on the issue. */
export function replyToTask(deps: Dependencies): HandlerOf<typeof contract.replyToTask> {
  const { writer, taskType, comments, clock, newId, reconcileNow } = deps;
  return async (request, ctx) => {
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
        const results = await workStore.results(unit.trx, key);
        const offer = offerAfter(body, {
          names: ['whoosh'],
          result: task.work?.result ?? null,
          proof: results.findLast(({ outcome }) => outcome === 'done')?.proof,
          consents: standingConsents(await readConsents(unit.trx, key), results),
        });
        if (offer !== undefined)
          await comments.ensureIn(unit, key, { topic: `reply_${id}_consent`, body: offer });
        // A pull request that is ready becomes a draft again.
        await workStore.dueNow(unit.trx, key, at);
        unit.afterCommit(reconcileNow);
        return { attempt: task.attempt, feedback };
      },
      { call: idempotentCall({ contract: contract.replyToTask, request, ctx }) },
    );
  };
}
