/**
 * A time in which agents could not work: without NATS or the gateway, no agent can register. A running one stops after a minute without
 * any contact, so it survives an outage of the gateway while beats arrive. The agents are not to blame, so an outage costs them no attempt.
 *
 * O1  During an outage no agent starts. So nothing restarts again and again, however long it lasts.
 * O2  During an outage and {@link HEALTHY_WITHIN} after it, the silence of an agent proves nothing.
 * O3  An agent that ends in this time is started again without a lost attempt, if its deployment has not changed since the outage. So
 *     each outage excuses one end at most, and a broken agent is still given up.
 */
import { type Instant } from '@whoosh/stdx';
import { type Deployment } from './deployment.ts';
import { HEALTHY_WITHIN, isOver } from '../../time/domain/limits.ts';

export interface Outage {
  /** Why agents cannot work now. Undefined after the outage. */
  readonly reason: string | undefined;
  /** When it was last observed. */
  readonly lastAt: Instant;
}

/** The outage as long as it matters: agents need some time after it to connect again, or to stop. */
export function relevantOutage(
  outage: Outage | undefined,
  beatMs: number | undefined,
  now: Instant,
): Outage | undefined {
  return outage === undefined || isOver(HEALTHY_WITHIN, beatMs, outage.lastAt, now) ? undefined : outage;
}

/** Whether the end of its agent costs no attempt. */
export function isExcused({ updatedAt }: Pick<Deployment, 'updatedAt'>, outage: Outage | undefined): boolean {
  return outage !== undefined && updatedAt <= outage.lastAt;
}
