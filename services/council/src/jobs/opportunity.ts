import { councils } from '@whoosh/contracts';
import { isoTime } from '@whoosh/stdx';
import { type Role } from '../roles.ts';
import { type OfferedSeat } from '../store/queries.ts';

export type Opportunity = ReturnType<typeof opportunityOf>;

export function opportunityOf(seat: OfferedSeat, role: Role | undefined) {
  return councils.Opportunity.parse({
    type: 'whoosh.opportunity.v1',
    id: `${seat.council_id}-${seat.role}`,
    council_id: seat.council_id,
    task_id: seat.task_id,
    project: seat.project_name,
    role: seat.role,
    capabilities: role?.defaults?.capabilities ?? [],
    closes_at: isoTime(seat.seat_deadline_at.getTime()),
  });
}
