import { councils } from '@whoosh/contracts';
import { type AdvisoryLock } from '@whoosh/db';
import { type Parts } from '../parts.ts';
import * as queries from '../store/queries.ts';
import { type HttpOpportunities } from './http-opportunities.ts';
import { opportunityOf } from './opportunity.ts';

/** Further open seats are offered after agents have claimed the first ones. */
const OFFERS_MAX = 500;

interface OpportunityDependencies extends Parts {
  readonly http: HttpOpportunities;
  /** One replica at a time publishes the offers. */
  readonly lock: AdvisoryLock;
}

/** Offers each free seat to all agents, in each bar until an agent claims it. A repeated offer keeps its id. */
export function opportunitiesJob({ bus, http, db, roles, metrics, lock }: OpportunityDependencies) {
  return async (): Promise<void> => {
    if (!(await lock.tryAcquire())) return;
    const offered = await queries.offered(db, OFFERS_MAX);
    const opportunities = offered.map((seat) => opportunityOf(seat, roles.get(seat.role)));
    for (const opportunity of opportunities) {
      bus.publish(councils.opportunities.subject.at({ id: opportunity.id }), opportunity);
      metrics.opportunitiesTotal.inc({ way: 'bus' });
    }
    http.offer(opportunities);
  };
}
