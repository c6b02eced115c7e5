import { type HandlerOf } from '@whoosh/bus';
import { type needs } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { type Task } from '../../tasks/domain/task.ts';
import * as taskStore from '../../tasks/store.ts';
import { type KeyedNeed, needsOf } from './domain/needs.ts';

/** Many events show one need. The first one that asks gets it, also when its delivery is repeated. */
export function claimNeeds(db: Connection): HandlerOf<typeof needs.claimNeeds> {
  return async ({ id, receiver, event_id: eventId }) => {
    const task = await taskStore.get(db, id);
    const items = [];
    const brief = task.step && (await taskStore.get(db, task.step.brief_id));
    for (const need of needsOf(taskStore.taskView(task), brief && taskStore.taskView(brief))) {
      if (await isToldBySteps(db, task, need)) continue;
      const { key, issues: _issues, ...shown } = need;
      const owner = await db
        .insertInto('task_need_claims')
        .values({ task_id: id, receiver, need: key, event_id: eventId })
        .onConflict((conflict) =>
          conflict
            .columns(['task_id', 'receiver', 'need'])
            .doUpdateSet({ event_id: sql`task_need_claims.event_id` }),
        )
        .returning('event_id')
        .executeTakeFirstOrThrow();
      if (owner.event_id === eventId) items.push(shown);
    }
    return { items };
  };
}

async function isToldBySteps(db: Connection, brief: Task, { issues }: KeyedNeed): Promise<boolean> {
  for (const number of issues) {
    const externalId = brief.externalId.replace(/\d+$/, String(number));
    const step = await taskStore.findBySource(db, { sourceType: brief.sourceType, externalId });
    if (step === undefined || needsOf(taskStore.taskView(step), taskStore.taskView(brief)).length === 0)
      return false;
  }
  return issues.length > 0;
}
