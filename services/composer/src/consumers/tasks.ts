import { type CloudEvent, tasks } from '@whoosh/contracts';
import { inboxEvent, type InboxHandler } from '@whoosh/outbox';
import { type Instant } from '@whoosh/stdx';
import { NO_JUDGEMENT } from '../domain/judgement.ts';
import { reasonToEnd } from '../domain/reason-to-end.ts';
import { isRejected } from '../domain/rejection.ts';
import { AUTOMATIC, type Team, isEnded } from '../domain/team.ts';
import { type TeamInput } from '../domain/team-input.ts';
import { type Parts } from '../parts.ts';
import * as teamStore from '../store/teams.ts';

/** Composes a team for each task of kind `work`, tells it the results and the feedback, and ends it when its task no longer allows it. */
export function onTask(deps: Parts): InboxHandler {
  return async (message) => {
    const { data: changed } = inboxEvent(message) as CloudEvent<tasks.TaskView>;
    const { bus, db, writer, teamType, composer, clock } = deps;
    const all = await teamStore.allOfTask(db, changed.id);
    const running = all.filter(({ status }) => !isEnded(status)).map(({ id }) => id);
    const isNew = needsTeam(changed) && !all.some(({ attempt }) => attempt === changed.attempt);
    if (running.length === 0 && !isNew) return;

    // The task may have changed again since the event. A closed or deleted one stays so until its next attempt.
    const causationId = message.eventId;
    const isFinal = !tasks.isOpenForWork(changed) || changed.removed_at !== null;
    // An older result or feedback does no harm, because the next event has the newer one.
    const onlyReports = needsTeam(changed) && !isNew;
    const [current, available] = await Promise.all([
      isFinal || onlyReports ? undefined : bus.call(tasks.getTask, { id: changed.id }, { causationId }),
      isNew ? composer.available(causationId) : [],
    ]);
    const composed = current && isNew && needsTeam(current) ? current : undefined;
    const options = composed ? await composer.optionsFor(composed, available) : { available: [] };
    const judgement = composed ? await composer.judge(composed, options.available) : NO_JUDGEMENT;
    const inputFor = (team: Team): TeamInput | undefined => inputOf(team, current ?? changed, clock.now());
    await writer.transaction(
      async (unit) => {
        for (const id of running) await unit.change(teamType, id, inputFor, { by: 'monitor', causationId });
        if (composed === undefined) return;
        if (await teamStore.ofTask(unit.trx, composed.id, composed.attempt)) return;
        await composer.compose(unit, composed, options, { by: AUTOMATIC, causationId, judgement });
      },
      { message },
    );
  };
}

/** What the newest state of the task means for one of its teams. */
function inputOf(team: Team, task: tasks.TaskView, at: Instant): TeamInput | undefined {
  const source = { at, by: 'monitor' };
  const end = reasonToEnd(team, task);
  if (end !== undefined) return { ...source, kind: 'set_status', ...end };
  if (task.attempt !== team.attempt) return undefined;
  const { result = null, feedback = 0, candidate_round: candidateRound } = task;
  return {
    ...source,
    kind: 'task',
    result,
    feedback,
    ...(candidateRound !== undefined && { candidateRound }),
    ...(isRejected(task) && { isRejected: true }),
  };
}

function needsTeam(task: tasks.TaskView): boolean {
  return task.kind === 'work' && tasks.isOpenForWork(task) && task.removed_at === null;
}
