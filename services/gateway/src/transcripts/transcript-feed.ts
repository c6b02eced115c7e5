import { DeliverPolicy } from '@nats-io/jetstream';
import { type Bus, readConsumer } from '@whoosh/bus';
import { AgentId, STREAMS, transcripts } from '@whoosh/contracts';
import { HttpError } from '../domain/failure.ts';
import { type FrameSource } from '../events/frame-source.ts';
import { SEAT_HEADER } from './transcript-store.ts';

const STREAM = STREAMS.WHOOSH_TRANSCRIPTS.name;
/** NATS deletes an unused consumer after this time. */
const INACTIVE_MS = 30_000;
const BATCH_MAX = 100;

/**
 * The transcript of one agent, from its beginning. Each reader has a consumer of its own, because few people read the same transcript.
 *
 * @param follow the query parameter. With `false`, the stream ends after the stored parts
 */
export function transcriptOf(
  { connection, js, jsm }: Bus,
  agentId: string,
  follow: unknown = 'true',
): FrameSource {
  if (follow !== 'true' && follow !== 'false')
    throw new HttpError('invalid_argument', 'The query parameter follow must be true or false.');
  if (!AgentId.safeParse(agentId).success) {
    throw new HttpError('invalid_argument', 'The path contains an invalid id of an agent.');
  }
  return {
    isOpen: true,
    async bounds() {
      const { state } = await jsm.streams.info(STREAM);
      return { first: state.first_seq, last: state.last_seq };
    },
    async subscribe(_live, { after, replay, signal, end, complete = end }) {
      const consumer = await js.consumers.get(STREAM, {
        filter_subjects: transcripts.transcript.subject.at({ agent: agentId }),
        inactive_threshold: INACTIVE_MS,
        ...(after === undefined
          ? { deliver_policy: DeliverPolicy.All }
          : { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: after + 1 }),
      });
      if (follow === 'false' && (await consumer.info()).num_pending === 0) {
        complete();
        return () => undefined;
      }
      const left = new AbortController();
      const messages = readConsumer(consumer, { connection, batchMax: BATCH_MAX, signal: left.signal });
      const send = async () => {
        for await (const message of messages) {
          if (signal.aborted) return;
          const seatId = message.headers?.get(SEAT_HEADER) || undefined;
          await replay({ id: message.seq, event: 'transcript', data: message.string(), seatId });
          if (follow === 'false' && message.info.pending === 0) return complete();
        }
      };
      // The client reconnects and continues after the last part.
      void send().then(end, end);
      return () => left.abort();
    },
  };
}
