import { type CallContext } from '@whoosh/bus';
import { CallError, repositories as contract, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { cleanText } from '@whoosh/stdx';
import { idempotentCall } from '@whoosh/outbox';
import { isMonitored } from '../../repositories/domain/repository.ts';
import { type RepositoryStore } from '../../repositories/store.ts';
import { requesterOf } from '../../tasks/domain/requester.ts';
import { createIssue, type CreateIssueDeps } from './create-issue.ts';

interface Dependencies extends CreateIssueDeps {
  readonly writer: EntityWriter;
  readonly repositories: RepositoryStore;
  readonly newId: () => string;
}

/** The job continues a request that has not ended after this time. It is longer than the deadline of a call. */
const INTERRUPTED_AFTER_MS = 30_000;

/** Stores the request of a person, and carries it out in Gitea. The caller gets the reason when Gitea rejects it. */
export function createRequestedIssue(deps: Dependencies) {
  const { db, forge, writer, repositories, requestedIssues, clock, newId } = deps;
  return async (
    request: RequestOf<typeof contract.createIssue>,
    ctx: CallContext,
  ): Promise<ReplyOf<typeof contract.createIssue>> => {
    const repository = await repositories.get(db, request.id);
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
        await requestedIssues.add(trx, issue, { at, dueAt });
        return { id: newRequest.id };
      },
      { call: idempotentCall({ contract: contract.createIssue, request, ctx }) },
    );
    const isFirst = id === newRequest.id;
    const present = await requestedIssues.get(db, id);
    // Two calls at once would create two issues, and two teams would work.
    if (!isFirst && !present.isLabelled && !(await requestedIssues.resume(db, id, { at, dueAt })))
      throw new CallError('unavailable', 'WHOOSH still creates this issue. Try again in a few seconds.', {
        details: { is_in_progress: true },
      });
    const limited = { ...deps, forge: forge.within(ctx.signal) };
    try {
      return await createIssue(limited, repository, await requestedIssues.get(db, id), isFirst);
    } catch (error) {
      // Without a waiting caller, the job continues.
      if (!ctx.signal.aborted) await requestedIssues.failed(db, id);
      throw error;
    }
  };
}
