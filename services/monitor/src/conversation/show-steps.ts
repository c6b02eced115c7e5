/** Lets the status comments name the present step of each round. */
import { agents, LIST_ITEMS_MAX } from '@whoosh/contracts';
import * as commentStore from '../tasks/comments/store.ts';
import { type Shared } from '../tasks/shared.ts';
import { withStep } from './domain/seat-comment.ts';

/** Gitea keeps each version of a comment. So a step causes at most one edit in this time, and a shorter step can be missed. */
export const STEP_INTERVAL_MS = 20_000;
const TASKS_MAX = 1_000;
const AGENT_PAGES_MAX = 10;

export async function showSteps({
  db,
  bus,
  log,
  lockFor,
  writer,
  taskType,
  comments,
}: Shared): Promise<void> {
  const seated = await commentStore.listSeated(db, TASKS_MAX);
  if (seated.length === 0 || !(await lockFor('monitor-steps').tryAcquire())) return;
  const all = await listClaims(bus).catch((error: unknown) => {
    log.debug({ err: error }, 'steps not read, trying again later');
  });
  if (all === undefined) return;
  const byTask = Map.groupBy(all, ({ task_id: id }) => id);
  for (const comment of seated) {
    const claims = byTask.get(comment.taskId) ?? [];
    if (withStep(comment, claims) === undefined) continue;
    await writer.transaction(async (unit) => {
      // An event of the team can have changed the comment meanwhile.
      await taskType.lock(unit.trx, { id: comment.taskId });
      const written = (await comments.listIn(unit, comment)).get('team');
      await comments.ensureIn(unit, comment, written && withStep(written, claims));
    });
  }
}

async function listClaims(bus: Shared['bus']): Promise<agents.LastClaim[]> {
  const claims: agents.LastClaim[] = [];
  let cursor: string | undefined;
  for (let pages = 0; pages < AGENT_PAGES_MAX; pages += 1) {
    const page = await bus.call(agents.listAgents, { status: 'online', limit: LIST_ITEMS_MAX, cursor });
    claims.push(...page.items.flatMap(({ last_claim: claim }) => claim ?? []));
    if (page.next_cursor === null) break;
    cursor = page.next_cursor;
  }
  return claims;
}
