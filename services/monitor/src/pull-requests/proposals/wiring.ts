import { CallError, environments } from '@whoosh/contracts';
import { sql } from 'kysely';
import * as repositoryStore from '../../repositories/store.ts';
import { runView } from '../../tasks/environments/domain/run.ts';
import * as runStore from '../../tasks/environments/run-store.ts';
import { type Shared } from '../../tasks/shared.ts';
import { proposeFile } from './propose-file.ts';

export function wireProposals(needs: Shared): void {
  const { bus, db } = needs;
  bus.serve(environments.proposeFile, async ({ id }, { signal }) => {
    const run = await runStore.find(db, id);
    if (run?.kind !== 'setup') throw new CallError('not_found', `There is no setup run ${id}.`);
    const { giteaId, fullName, removedAt } = await repositoryStore.get(db, run.repositoryId);
    if (removedAt !== null) throw new CallError('not_found', `WHOOSH no longer watches ${fullName}.`);
    // Gitea can open two pull requests for one branch when both requests arrive at once. `signal` limits how long the lock is held.
    return db.transaction().execute(async (trx) => {
      await sql`select pg_advisory_xact_lock(hashtext('monitor proposals'), hashtext(${run.repositoryId}))`.execute(
        trx,
      );
      return proposeFile({ ...needs, forge: needs.forge.within(signal) }, giteaId, runView(run));
    });
  });
}
