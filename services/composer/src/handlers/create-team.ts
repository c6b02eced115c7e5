import { type HandlerOf } from '@whoosh/bus';
import { CallError, principalName, tasks, teams } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type UnitOfWork } from '@whoosh/outbox/entities';
import { idempotentCall } from '@whoosh/outbox';
import { assert } from '@whoosh/stdx';
import { type Parts } from '../parts.ts';
import * as teamStore from '../store/teams.ts';
import { teamView } from '../store/view.ts';
import { CALL_JUDGE_MS } from '../team-composer.ts';

/** Composes a team for a task that has none in this attempt. */
export function createTeam({ bus, writer, composer }: Parts): HandlerOf<typeof teams.createTeam> {
  return async (request, ctx) => {
    const task = await bus.call(tasks.getTask, { id: request.task_id });
    if (task.issue_state === 'closed') throw new CallError('failed_precondition', 'The issue is closed.');
    if (workRules(task).needsCouncil) {
      throw new CallError('failed_precondition', 'A Design Brief has a council, not a team.');
    }
    const options = await composer.optionsFor(task, await composer.available());
    const judgement = await composer.judge(task, options.available, CALL_JUDGE_MS);
    const call = idempotentCall({ contract: teams.createTeam, request, ctx });
    return await writer.transaction(
      async (unit) => {
        await rejectSecondTeam(unit, task);
        const order = {
          by: principalName(ctx),
          strategy: request.strategy,
          causationId: ctx.requestId,
          judgement,
        };
        const team = await composer.compose(unit, task, options, order);
        if (team) return teamView(team);
        // Another transaction was faster between the look and the insert.
        await rejectSecondTeam(unit, task);
        assert(false, 'the team that prevented the insert exists');
      },
      { call },
    );
  };
}

async function rejectSecondTeam({ trx }: UnitOfWork, task: tasks.TaskView): Promise<void> {
  const known = await teamStore.ofTask(trx, task.id, task.attempt);
  if (known === undefined) return;
  throw new CallError('conflict', `The task already has the team ${known.id} for this attempt.`, {
    details: { team_id: known.id },
  });
}
