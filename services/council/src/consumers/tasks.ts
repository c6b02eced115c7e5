import { type CloudEvent, tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Connection } from '@whoosh/db';
import { storeRepository } from '@whoosh/outbox/entities';
import { inboxEvent, type InboxHandler, type InboxMessage } from '@whoosh/outbox';
import { visibleCharacters } from '@whoosh/stdx';
import { CORE_ROLES } from '../domain/core-seats.ts';
import { type InputOf } from '../domain/input.ts';
import { optionalSeats } from '../domain/optional-seats.ts';
import { reasonToEnd, wantedPlanNumber } from '../domain/reason-to-end.ts';
import { type Parts } from '../parts.ts';
import * as queries from '../store/queries.ts';

const STRATEGY = 'project_kickoff';

export function onTask(deps: Parts): InboxHandler {
  return async (message) => {
    const { data } = inboxEvent(message) as CloudEvent<tasks.TaskView>;
    await followTask(deps, data, message);
  };
}

/** Forms the council that a Design Brief needs, once, and ends those that its task no longer allows. */
export async function followTask(
  deps: Parts,
  changed: tasks.TaskView,
  message?: InboxMessage,
): Promise<void> {
  const { writer, councilType, db, clock, log } = deps;
  const running = await queries.runningOfTask(db, changed.id);
  if (running.length === 0 && !(await lacksCouncil(db, changed))) return;

  // The task may have changed again since the event. A closed or deleted one stays so until its next attempt.
  const cause = message && { causationId: message.eventId };
  const isFinal = changed.issue_state === 'closed' || changed.removed_at !== null;
  const current = isFinal ? undefined : await deps.bus.call(tasks.getTask, { id: changed.id }, cause);
  const form = current && needsCouncil(current) ? formInput(deps, current) : undefined;
  const task = current ?? changed;
  const formed = await writer.transaction(
    async (unit) => {
      for (const id of running) {
        const cancel = (council: Parameters<typeof reasonToEnd>[0]) => {
          const reason = reasonToEnd(council, task);
          return reason === undefined
            ? undefined
            : ({ kind: 'cancel', at: clock.now(), by: 'monitor', reason } as const);
        };
        await unit.change(councilType, id, cancel, { by: 'monitor', ...cause });
      }
      const created = form && (await unit.create(councilType, form, { by: form.by, ...cause }));
      if (created) await storeRepository(unit.trx, 'councils', created.id, changed);
      return created;
    },
    { message },
  );
  if (formed === undefined) return;
  log.info(
    { council: formed.id, task: task.id, roles: formed.seats.map(({ role }) => role) },
    'council forming',
  );
}

export async function lacksCouncil(db: Connection, task: tasks.TaskView): Promise<boolean> {
  return needsCouncil(task) && !(await queries.hasCouncil(db, task.id, task.attempt, wantedPlanNumber(task)));
}

function needsCouncil(task: tasks.TaskView): boolean {
  return workRules(task).needsCouncil && task.issue_state === 'open' && task.removed_at === null;
}

function formInput(
  { roles, beats, settings, clock, newId }: Parts,
  task: tasks.TaskWithBody,
): InputOf<'form'> {
  const at = clock.now();
  const beat = beats.now();
  const planNumber = wantedPlanNumber(task);
  const seats = [
    ...CORE_ROLES.map((role) => ({ role, why: 'core seat of every council', required: true })),
    ...optionalSeats(task, planNumber).map((seat) => ({ ...seat, required: false })),
  ];
  const deadlineMs = Math.max(settings.seatDeadlineMs, settings.seatDeadlineBeats * beat.beatMs);
  return {
    kind: 'form',
    at,
    by: 'council',
    id: newId(),
    taskId: task.id,
    attempt: task.attempt,
    planNumber,
    projectName: task.repository ?? task.source_type,
    title: visibleCharacters(task.title),
    strategy: STRATEGY,
    seats: seats.map((seat) => ({ ...seat, id: newId(), name: roles.get(seat.role)?.name ?? seat.role })),
    reservedUntil: at + settings.seatReservationMs,
    seatDeadlineAt: at + Math.ceil(deadlineMs),
    seatDeadlineBeat: beat.isFromPulse ? beat.index + settings.seatDeadlineBeats : null,
  };
}
