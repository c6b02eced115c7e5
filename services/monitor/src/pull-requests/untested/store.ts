import { type untested } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';

export async function saveSearch(db: Connection, resultId: string, search: untested.Search): Promise<void> {
  await db
    .updateTable('task_results')
    .set({ search: JSON.stringify(search) })
    .where('id', '=', resultId)
    .execute();
}
