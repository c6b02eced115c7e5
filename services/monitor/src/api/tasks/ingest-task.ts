import { type HandlerOf } from '@whoosh/bus';
import { principalName, type RequestOf, tasks as contract } from '@whoosh/contracts';
import { batched } from '@whoosh/db';
import { type Actor } from '@whoosh/outbox/entities';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { idempotentCall, type IdempotentCall, storeReplies } from '@whoosh/outbox';
import { assert, cleanText } from '@whoosh/stdx';
import { traceHeaders } from '@whoosh/lifecycle/telemetry';
import { normalise } from '../../tasks/domain/content.ts';
import { type TaskInput } from '../../tasks/domain/task.ts';
import { recordContent, type SeenInput } from '../../tasks/entity.ts';
import { type Shared } from '../../tasks/shared.ts';
import { taskView } from '../../tasks/store.ts';

type Request = RequestOf<typeof contract.ingestTask>;

interface Ingest {
  readonly input: SeenInput;
  readonly actor: Actor;
  readonly call: IdempotentCall;
}

/** Stores a task from a source other than Gitea. The same (source_type, external_id) updates the same task. */
export function ingestTask(deps: Shared): HandlerOf<typeof contract.ingestTask> {
  const create = batched((ingests: readonly Ingest[]) => createAll(deps, ingests));
  return async (request, ctx) => {
    const by = principalName(ctx);
    const ingest = {
      input: inputOf(deps, request, by),
      actor: { by, causationId: ctx.requestId, ...traceHeaders() },
      call: idempotentCall({ contract: contract.ingestTask, request, ctx }),
    };
    return (await create(ingest)) ?? (await recordOne(deps, ingest));
  };
}

/** Stores new tasks in one transaction. The result is undefined for each call that needs a transaction of its own. */
async function createAll(
  { writer, taskType }: Shared,
  ingests: readonly Ingest[],
): Promise<(contract.TaskView | undefined)[]> {
  const actors = new Map<TaskInput, Actor>(ingests.map(({ input, actor }) => [input, actor]));
  try {
    return await writer.transaction(async (unit) => {
      const created = await unit.createAll(
        taskType,
        ingests.map(({ input }) => input),
        (input) => actors.get(input) as Actor,
      );
      const views = new Map(created.map((task) => [task.id, taskView(task)]));
      const answers = ingests.map(({ input, call }) => ({ call, reply: views.get(input.newId) }));
      const answered = answers.filter(({ reply }) => reply !== undefined);
      if (!(await storeReplies(unit.trx, 'monitor', answered)))
        throw new Error('An idempotency key is known.');
      return answers.map(({ reply }) => reply);
    });
  } catch (error) {
    if (isDependencyUnavailable(error)) throw error;
    // One call must not fail the others. Its own transaction reports the error again.
    return ingests.map(() => undefined);
  }
}

function recordOne({ writer, taskType }: Shared, { input, actor, call }: Ingest) {
  const { sourceType, externalId } = input.content;
  return writer.transaction(
    async (unit) => {
      const recorded = await recordContent(unit, taskType, input, actor.causationId);
      const task = recorded?.task ?? (await taskType.lock(unit.trx, { sourceType, externalId }));
      assert(task !== undefined, 'an ingested task is stored');
      return taskView(task);
    },
    { call },
  );
}

function inputOf({ clock, newId }: Shared, request: Request, by: string): SeenInput {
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
  return {
    type: 'seen',
    content,
    // The caller has proved its right by its token.
    trigger: { kind: content.kind, refused: null },
    newId: newId(),
    chorusLabelsOnly: false,
    by,
    at: clock.now(),
  };
}
