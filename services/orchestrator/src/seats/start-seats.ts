import { type Bus } from '@whoosh/bus';
import { agents, CONSUMERS } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Inbox } from '@whoosh/outbox';
import { type Kysely } from 'kysely';
import { getSeat } from './get-seat.ts';
import { listAgentRepositories } from './list-agent-repositories.ts';
import { maySearch, type SearchOptions } from './may-search.ts';
import { ignoresOwnerEvent, onOwner, type OwnersOptions } from './on-owner.ts';
import { OwnerStore } from './owner-store.ts';
import { reportWork } from './report-work.ts';
import { requestSlot } from './request-slot.ts';
import { WorkingTimeStore } from './working-time-store.ts';

export interface SeatsOptions extends Omit<OwnersOptions, 'owners'> {
  readonly profiles: SearchOptions['profiles'];
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly inbox: Inbox;
}

/** Keeps a deployment or an assignment for each seat of a council or team. */
export async function startSeats(options: SeatsOptions): Promise<void> {
  const { bus, db, inbox, deployments, assignments } = options;
  const readSeat = getSeat({ deployments, assignments });
  bus.serve(agents.getSeat, async (request) => {
    const seat = await readSeat(request);
    return (await maySearch(options, seat.agent_id)) ? { ...seat, may_search_web: true } : seat;
  });
  bus.serve(
    agents.reportWork,
    reportWork({ deployments, assignments, workingTimes: new WorkingTimeStore(db) }),
  );
  bus.serve(agents.listAgentRepositories, listAgentRepositories(db));
  bus.serve(agents.requestSlot, requestSlot(options));
  await inbox.consume(CONSUMERS['orchestrator-owners'], onOwner({ ...options, owners: new OwnerStore(db) }), {
    ignores: ignoresOwnerEvent,
  });
}
