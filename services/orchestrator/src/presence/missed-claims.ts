import { type Consumer, DeliverPolicy } from '@nats-io/jetstream';
import { type Bus } from '@whoosh/bus';
import { backbeat, STREAMS } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type ReceivedClaim } from '../agents/domain/received-claim.ts';
import { type ClaimVerifier, type ClaimMessage } from './claim-verifier.ts';
import { readStatusClaim, receivedClaim, withoutFiles } from './status-claim.ts';

/** An agent sends 1,200 claims in ten minutes at 120 BPM. The oldest are read first. */
const CLAIMS_EACH_MAX = 2_000;
const FETCH_TIMEOUT_MS = 2_000;
const NANOS_PER_MS = 1_000_000;

export interface MissedClaimsOptions {
  readonly bus: Pick<Bus, 'js'>;
  readonly cluster: string;
  readonly agentId: string;
  readonly since: Instant;
  /** Undefined: claims are accepted without checking signatures. */
  readonly verifier?: ClaimVerifier | undefined;
}

/**
 * Reads the claims that an agent has sent since then from the stream, in order. So the work of an agent counts, even when it began
 * and ended while no orchestrator ran.
 *
 * @throws when the stream does not respond, or the verifier thread ends
 */
export async function readMissedClaims(options: MissedClaimsOptions): Promise<ReceivedClaim[]> {
  const messages = await readMessages(options);
  return (await options.verifier?.filterGenuine(messages)) ?? messages.map(({ claim }) => claim);
}

async function readMessages({ bus, cluster, agentId, since }: MissedClaimsOptions): Promise<ClaimMessage[]> {
  const subject = backbeat.claims.subject.at({ cluster, agent: agentId });
  const consumer = await bus.js.consumers.get(STREAMS.BACKBEAT_CLAIMS.name, {
    filter_subjects: subject,
    deliver_policy: DeliverPolicy.StartTime,
    opt_start_time: new Date(since + 1).toISOString(),
  });
  try {
    const { num_pending: pending } = await consumer.info();
    return pending === 0 ? [] : await readClaims(consumer, agentId, Math.min(pending, CLAIMS_EACH_MAX));
  } finally {
    await consumer.delete();
  }
}

async function readClaims(consumer: Consumer, agentId: string, count: number): Promise<ClaimMessage[]> {
  const messages: ClaimMessage[] = [];
  let read = 0;
  for await (const message of await consumer.fetch({ max_messages: count, expires: FETCH_TIMEOUT_MS })) {
    const claim = readStatusClaim(message.data);
    if (claim?.agent_id === agentId) {
      const storedAt = Math.floor(message.info.timestampNanos / NANOS_PER_MS);
      const { data: payload, headers } = message;
      messages.push({
        agentId,
        claim: withoutFiles(receivedClaim(claim, storedAt)),
        receivedAt: storedAt,
        payload,
        headers,
      });
    }
    read += 1;
    if (read === count) break;
  }
  return messages;
}
