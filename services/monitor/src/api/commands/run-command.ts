import { type HandlerOf } from '@whoosh/bus';
import { CallError, principalName, repositories as contract } from '@whoosh/contracts';
import { idempotentCall } from '@whoosh/outbox';
import { requestOf } from '../../conversation/domain/commands.ts';
import { turnIntoBrief } from '../../intake/requested-issues/turn-into-brief.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { loginOf, mention, requesterOf } from '../../tasks/domain/requester.ts';
import { warningComment } from '../../tasks/domain/trigger-text.ts';
import * as taskStore from '../../tasks/store.ts';
import {
  asResult,
  type PrepareDeps,
  prepareTrigger,
  readAccepted,
  refused,
} from '../retries/prepare-retry.ts';
import { whyNoCommand } from './domain/refusal.ts';

/** Does what a comment with `@whoosh plan`, `go`, `reproduce` or `brief` does. */
export function runCommand(deps: PrepareDeps): HandlerOf<typeof contract.runCommand> {
  const { db, writer, taskType, comments, clock, newId } = deps;
  return async (request, ctx) => {
    const { id, number, command: name, since } = request;
    if (since !== undefined && name !== 'reproduce')
      throw new CallError('invalid_argument', 'Only `reproduce` takes `since`.');
    const reading = { ...deps, forge: deps.forge.within(ctx.signal) };
    const [repository, requester] = [await repositoryStore.get(db, id), requesterOf(ctx.principal)];
    const before = await taskStore.findBySource(db, {
      sourceType: 'gitea',
      externalId: `${repository.giteaId}#${number}`,
    });
    const prepare = async () => {
      const obstacle = before && whyNoCommand(before);
      if (obstacle !== undefined) throw refused(obstacle);
      const accepted = await readAccepted(reading, repository, number, before);
      if (accepted.issue.pullRequest !== null) throw refused('It is a pull request, and no issue.');
      if (name === 'brief') return await turnIntoBrief(reading, repository, accepted.issue, requester);
      const asked = { ...requestOf({ name, since }), gesture: 'mention', by: loginOf(requester) } as const;
      return await prepareTrigger(reading, accepted, before, asked, requester);
    };
    // A refusal is thrown inside of the transaction, so that a repeated call gets its stored reply instead.
    const prepared = await prepare().catch(asResult);
    return writer.transaction(
      async (unit) => {
        if (prepared instanceof CallError) throw prepared;
        if (typeof prepared === 'function')
          return await prepared(unit.trx).then(() => ({ task_id: before?.id ?? null }));
        const actor = { by: principalName(ctx), causationId: ctx.requestId };
        const input = {
          type: 'gesture',
          action: 'start',
          ...prepared,
          newId: newId(),
          by: actor.by,
          at: clock.now(),
        } as const;
        const isSame = before && (await taskType.lock(unit.trx, before))?.revision === before.revision;
        const task = before
          ? isSame && (await unit.change(taskType, { id: before.id }, () => input, actor))
          : await unit.create(taskType, input, actor);
        if (!task) throw refused('Its task has just changed. Try again.');
        const body = `${mention(requester)} has asked for \`${name}\` in WHOOSH.`;
        for (const comment of [{ topic: 'retry', body } as const, warningComment(task, prepared.trigger)])
          await comments.ensureIn(unit, { taskId: task.id, attempt: task.attempt }, comment);
        return { task_id: task.id };
      },
      { call: idempotentCall({ contract: contract.runCommand, request, ctx }) },
    );
  };
}
