/** The views of briefs. The monitor is the only writer of `brief_views`. */
import { briefs, EVENT_BYTES_MAX, type Page, type project } from '@whoosh/contracts';
import { type Connection, isInRepositories } from '@whoosh/db';
import { type EntityType, type PageOptions, readPage } from '@whoosh/outbox/entities';
import { type Instant } from '@whoosh/stdx';
import { byType, changed, unchanged } from '../../base/transitions.ts';
import { type BriefKey, updateBrief } from '../store.ts';
import { type BriefInput, stepBrief } from './domain/brief.ts';
import { shortenView } from './domain/shorten.ts';

/** The rest of an event is for its envelope and the reason of the change. */
const EVENT_VIEW_BYTES_MAX = EVENT_BYTES_MAX - 12 * 1024;

/** The caller has locked the task, which also guards the view. */
export const briefType: EntityType<briefs.BriefView, BriefInput> = {
  step(before, input) {
    const step = stepBrief(before, input);
    return step === undefined ? unchanged(before) : changed(step.brief, step);
  },
  lock: findView,
  async insert(trx, view) {
    await trx.insertInto('brief_views').values(toRow(view)).execute();
    return true;
  },
  async update(trx, _before, view) {
    await trx.updateTable('brief_views').set(toRow(view)).where('id', '=', view.id).execute();
  },
  events: byType([briefs.briefStageChanged, briefs.briefChanged]),
  continuesTrace: true,
  toView: (view) => shortenView(view, EVENT_VIEW_BYTES_MAX),
  toHistory: ({ content: { attempt }, at }) => ({ attempt, at }),
};

export async function findView(db: Connection, id: string): Promise<briefs.BriefView | undefined> {
  const row = await db.selectFrom('brief_views').select('view').where('id', '=', id).executeTakeFirst();
  return row && fromRow(row);
}

export async function listViews(
  db: Connection,
  filter: PageOptions & {
    repository_id?: string | undefined;
    repository_ids?: readonly string[] | undefined;
    stage?: project.BriefStage | undefined;
  },
): Promise<Page<briefs.BriefView>> {
  let query = db
    .selectFrom('brief_views')
    .select(['id', 'view'])
    .where(isInRepositories('repository_id', filter.repository_ids));
  if (filter.repository_id !== undefined) query = query.where('repository_id', '=', filter.repository_id);
  if (filter.stage !== undefined) query = query.where('stage', '=', filter.stage);
  const { items, nextCursor } = await readPage(query, filter);
  return { items: items.map(fromRow), nextCursor };
}

export async function countByStage(db: Connection): Promise<Map<string, number>> {
  const rows = await db
    .selectFrom('brief_views')
    .select(({ fn }) => ['stage', fn.countAll().as('count')])
    .groupBy('stage')
    .execute();
  return new Map(rows.map(({ stage, count }) => [stage, Number(count)]));
}

/** After this, nothing makes the brief due. A project that is done guards later tasks. */
export async function endBrief(db: Connection, key: BriefKey, at: Instant, isDone: boolean): Promise<void> {
  await updateBrief(db, key)
    .set({ ended_at: new Date(at), due_at: null, is_guard: isDone })
    .execute();
}

function toRow(view: briefs.BriefView) {
  return { id: view.id, repository_id: view.repository_id, stage: view.stage, view: JSON.stringify(view) };
}

/** Only `toRow` writes this column. */
function fromRow({ view }: { readonly view: unknown }): briefs.BriefView {
  return view as briefs.BriefView;
}
