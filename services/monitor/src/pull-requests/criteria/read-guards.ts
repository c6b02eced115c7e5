import { type acceptance } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import * as workStore from '../../tasks/work-store.ts';

/** The projects with acceptance tests that were done when the attempt began. */
export async function readGuards(db: Connection, key: AttemptKey): Promise<acceptance.Guard[]> {
  const { finished = [] } = (await workStore.context(db, key)).context ?? {};
  return finished.filter((each) => each.has_tests).map(({ brief, folder }) => ({ brief, folder }));
}
