import { type CallContext } from '@whoosh/bus';
import { principalName, type RequestOf, tasks as contract } from '@whoosh/contracts';
import { type EntityWriter } from '@whoosh/entities';
import { idempotentCall } from '@whoosh/outbox';
import { assert, type Clock, cleanText } from '@whoosh/stdx';
import { normalise } from '../domain/content.ts';
import { recordContent, type TaskType } from '../entity.ts';
import { taskView } from '../store.ts';

interface Dependencies {
  readonly writer: EntityWriter;
  readonly taskType: TaskType;
  readonly clock: Clock;
  readonly newId: () => string;
}

/** Stores a task from a source other than Gitea. The same (source_type, external_id) updates the same task. */
export function ingestTask({ writer, taskType, clock, newId }: Dependencies) {
  return async (
    request: RequestOf<typeof contract.ingestTask>,
    ctx: CallContext,
  ): Promise<contract.TaskView> => {
    const by = principalName(ctx);
    const { source_type: sourceType, external_id: externalId, ...text } = cleanText(request);
    const content = normalise({
      sourceType,
      externalId,
      repositoryId: null,
      repository: null,
      number: null,
      title: text.title,
      body: text.body,
      url: text.url ?? null,
      labels: text.labels,
      assignees: [],
      author: by,
      issueState: 'open',
      baseBranch: null,
      priority: text.priority,
      sourceUpdatedAt: null,
    });
    const input = {
      type: 'seen',
      content,
      // The caller has proved its right by its token.
      trigger: { kind: content.kind, refused: null },
      newId: newId(),
      chorusLabelsOnly: false,
      by,
      at: clock.now(),
    } as const;
    const call = idempotentCall({ contract: contract.ingestTask, request, ctx });
    return writer.transaction(
      async (unit) => {
        const recorded = await recordContent(unit, taskType, input, ctx.requestId);
        const task = recorded?.task ?? (await taskType.lock(unit.trx, { sourceType, externalId }));
        assert(task !== undefined, 'an ingested task is stored');
        return taskView(task);
      },
      { call },
    );
  };
}
