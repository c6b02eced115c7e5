import { type HandlerOf } from '@whoosh/bus';
import { CallError, repositories as contract } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { cleanText } from '@whoosh/stdx';
import { idempotentCall } from '@whoosh/outbox';
import { type Service } from '../../base/service.ts';
import { isMonitored } from '../../repositories/domain/repository.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { requesterOf } from '../../tasks/domain/requester.ts';
import { createIssue, type CreateIssueDeps } from './create-issue.ts';
import * as requestedIssueStore from './store.ts';

type Dependencies = CreateIssueDeps & Pick<Service, 'writer' | 'newId'>;

/** The job continues a request that has not ended after this time. It is longer than the deadline of a call. */
export const INTERRUPTED_AFTER_MS = 30_000;

/** Stores the request of a person, and carries it out in Gitea. The caller gets the reason when Gitea rejects it. */
export function createRequestedIssue(deps: Dependencies): HandlerOf<typeof contract.createIssue> {
  const { db, forge, writer, clock, newId } = deps;
  return async (request, ctx) => {
    if (request.command !== undefined && workRules(request).needsCouncil)
      throw new CallError('invalid_argument', 'A brief takes no `command`: its council always plans first.');
    const repository = await repositoryStore.get(db, request.id);
    if (!isMonitored(repository)) {
      throw new CallError(
        'failed_precondition',
        `WHOOSH does not monitor ${repository.fullName}, so no agent would start. Add or enable it first.`,
      );
    }
    const newRequest = { ...cleanText(request), id: newId(), repositoryId: repository.id };
    const at = clock.now();
    const dueAt = at + INTERRUPTED_AFTER_MS;
    // A repeated call gets the id of the first one, and continues its request.
    const { id } = await writer.transaction(
      async ({ trx }) => {
        const issue = { ...newRequest, requester: requesterOf(ctx.principal) };
        await requestedIssueStore.add(trx, issue, { at, dueAt });
        return { id: newRequest.id };
      },
      { call: idempotentCall({ contract: contract.createIssue, request, ctx }) },
    );
    const isFirst = id === newRequest.id;
    const present = await requestedIssueStore.get(db, id);
    // Two calls at once would create two issues, and two teams would work.
    if (!isFirst && !present.isLabelled && !(await requestedIssueStore.resume(db, id, { at, dueAt })))
      throw new CallError('unavailable', 'WHOOSH still creates this issue. Try again in a few seconds.', {
        details: { is_in_progress: true },
      });
    const limited = { ...deps, forge: forge.within(ctx.signal) };
    try {
      return await createIssue(limited, repository, await requestedIssueStore.get(db, id), isFirst);
    } catch (error) {
      // Without a waiting caller, the job continues.
      if (!ctx.signal.aborted) await requestedIssueStore.failed(db, id);
      throw error;
    }
  };
}
