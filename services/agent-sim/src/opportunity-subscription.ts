import { type Msg, type NatsConnection } from '@nats-io/nats-core';
import { councils } from '@whoosh/contracts';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Offer } from './domain/offered-seat.ts';

/** Subscribes to open seats, which councils announce to all agents once a bar. The returned function unsubscribes. */
export function subscribeToOpportunities(
  connection: NatsConnection,
  { log, onOffer }: { readonly log: Pick<Log, 'info'>; readonly onOffer: (offer: Offer) => void },
): () => void {
  const subscription = connection.subscribe(councils.opportunities.subject.wildcard, {
    callback: (failure, message) => {
      if (failure !== null) {
        log.info({ err: failure }, 'subscription to open seats failed');
        return;
      }
      const offer = councils.Opportunity.safeParse(bodyOf(message));
      if (offer.success) onOffer(offer.data);
    },
  });
  return () => subscription.unsubscribe();
}

/** Undefined for invalid JSON. */
function bodyOf(message: Msg): unknown {
  try {
    return message.json();
  } catch {
    return undefined;
  }
}
