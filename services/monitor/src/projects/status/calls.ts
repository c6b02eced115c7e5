import { type HandlerOf } from '@whoosh/bus';
import { type briefs, CallError, PAYLOAD_BYTES_MAX } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Connection } from '@whoosh/db';
import * as taskStore from '../../tasks/store.ts';
import { shortenView } from './domain/shorten.ts';
import { findView, listViews } from './store.ts';

const PAGE_BYTES_MAX = (PAYLOAD_BYTES_MAX * 3) / 4;

export function getBrief(db: Connection): HandlerOf<typeof briefs.getBrief> {
  return async ({ id }) => {
    const view = await findView(db, id);
    if (view !== undefined) return shortenView(view, PAGE_BYTES_MAX);
    const { kind } = await taskStore.get(db, id);
    const row = await db
      .selectFrom('briefs')
      .select(['ended_at', 'due_at'])
      .where('task_id', '=', id)
      .orderBy('attempt', 'desc')
      .executeTakeFirst();
    const missing = (reason: string, message: string) =>
      new CallError('not_found', message, { details: { id, reason } });
    if (row?.due_at != null)
      throw missing('pending', `WHOOSH has not looked at the brief ${id} yet. Try again in a moment.`);
    if (row !== undefined) {
      const message = `The brief ${id} has no stage, because its work ended before the update that added stages. Its task and its council show how it ended.`;
      throw missing('before_update', message);
    }
    if (workRules({ kind }).leadsProject)
      throw missing(
        'no_issue',
        `The brief ${id} has no stage, because it is no issue in Gitea. Its council shows its documents.`,
      );
    throw missing('no_brief', `The task ${id} is no Design Brief.`);
  };
}

export function listBriefs(db: Connection): HandlerOf<typeof briefs.listBriefs> {
  return async (request) => {
    const { items, nextCursor } = await listViews(db, request);
    return {
      items: items.map((view) => shortenView(view, PAGE_BYTES_MAX / items.length)),
      next_cursor: nextCursor,
    };
  };
}
