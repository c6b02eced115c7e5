/**
 * Saves and restores the events that wait for a receiver of webhooks. Only the durable consumer of the receiver knows them. A restore
 * publishes them like replayed dead letters, so no service and no other receiver gets them again.
 */
import { headers, MsgHdrsImpl, type NatsConnection } from '@nats-io/nats-core';
import { eventReceiver, retrySubject, STREAMS } from '@whoosh/contracts';
import { type ApiError, ask, checked, consumerNames, REQUEST_TIMEOUT_MS } from './jetstream-request.ts';
import { type StreamDescription, streamDescription } from './stream-snapshot.ts';

/** The settings of the event stream and of the consumer of each receiver, as the server describes them. */
export interface SavedReceivers {
  readonly stream: StreamDescription['config'];
  readonly consumers: readonly ConsumerInfo['config'][];
}

interface ConsumerInfo {
  readonly config: { readonly durable_name: string };
  readonly created: string;
  readonly delivered: { readonly stream_seq: number };
  readonly ack_floor: { readonly stream_seq: number };
  readonly num_ack_pending: number;
}

/** Headers and data are in Base64. */
interface StoredMessage {
  readonly subject: string;
  readonly seq: number;
  readonly time: string;
  readonly hdrs?: string;
  readonly data?: string;
}

/** One line of the file. */
interface WaitingEvent {
  /** The retry subject of each receiver that the event waits for. */
  readonly to: readonly string[];
  readonly message: StoredMessage;
}

const STREAM = STREAMS.WHOOSH_EVENTS.name;
const DURABLE_PREFIX = eventReceiver('').durable;
const EVENT_PREFIX = 'whoosh.v1.event.';
/** The gateway reads the name of the event from it. */
const ORIGINAL_SUBJECT_HEADER = 'Whoosh-Original-Subject';
const CODE_NO_MESSAGE = 10037;

/** Passes the waiting events to `write`, line by line. Returns undefined when there is no receiver. */
export async function saveWaitingEvents(
  nats: NatsConnection,
  write: (line: string) => Promise<void>,
): Promise<SavedReceivers | undefined> {
  const stream = await streamDescription(nats, STREAM);
  const consumers = stream === undefined ? [] : await receiverConsumers(nats);
  if (stream === undefined || consumers.length === 0) return undefined;
  const receivers = consumers.map(
    ({ config, created, delivered, ack_floor: floor, num_ack_pending: open }) => ({
      subject: retrySubject(eventReceiver(config.durable_name.slice(DURABLE_PREFIX.length)).consumer),
      // NATS names only the position up to which all events are done. So later events that are done arrive twice.
      doneUpTo: (open === 0 ? delivered : floor).stream_seq,
      createdMs: Date.parse(created),
    }),
  );
  const first = Math.min(...receivers.map(({ doneUpTo }) => doneUpTo)) + 1;
  for await (const message of readMessages(nats, first, stream.state.last_seq)) {
    // A cluster names the position 0 until the first event is done. A receiver gets no events from before its time.
    const to = receivers
      .filter(({ doneUpTo, createdMs }) =>
        doneUpTo === 0 ? Date.parse(message.time) >= createdMs : message.seq > doneUpTo,
      )
      .map(({ subject }) => subject)
      .filter((subject) => message.subject.startsWith(EVENT_PREFIX) || message.subject === subject);
    if (to.length > 0) await write(`${JSON.stringify({ to, message } satisfies WaitingEvent)}\n`);
  }
  return { stream: stream.config, consumers: consumers.map(({ config }) => config) };
}

/**
 * Creates the event stream, which must not exist, and the consumers of the receivers. So the receivers also get the events that services
 * publish before the gateway runs. The stream begins with one replica, like a restored one.
 */
export async function restoreWaitingEvents(
  nats: NatsConnection,
  { stream, consumers }: SavedReceivers,
  lines: () => AsyncIterable<string>,
): Promise<void> {
  const created = await ask(nats, `$JS.API.STREAM.CREATE.${STREAM}`, { ...stream, num_replicas: 1 });
  checked(created, `creating ${STREAM}`);
  for (const config of consumers) {
    const request = `$JS.API.CONSUMER.CREATE.${STREAM}.${config.durable_name}`;
    checked(await ask(nats, request, { stream_name: STREAM, config }), `creating ${config.durable_name}`);
  }
  for await (const line of lines()) {
    const { to, message } = JSON.parse(line) as WaitingEvent;
    const body = Buffer.from(message.data ?? '', 'base64');
    const options = { headers: retryHeaders(message), timeout: REQUEST_TIMEOUT_MS };
    for (const subject of to) {
      const reply = await nats.request(subject, body, options);
      checked(reply.json<object & ApiError>(), `publishing to ${subject}`);
    }
  }
}

async function receiverConsumers(nats: NatsConnection): Promise<ConsumerInfo[]> {
  const names = await consumerNames(nats, STREAM);
  const read = async (name: string) => {
    const reply = await nats.request(`$JS.API.CONSUMER.INFO.${STREAM}.${name}`, '', {
      timeout: REQUEST_TIMEOUT_MS,
    });
    return checked(reply.json<ConsumerInfo & ApiError>(), `reading ${name}`);
  };
  return await Promise.all(names.filter((name) => name.startsWith(DURABLE_PREFIX)).map(read));
}

async function* readMessages(
  nats: NatsConnection,
  first: number,
  last: number,
): AsyncGenerator<StoredMessage> {
  for (let seq = first; seq <= last;) {
    // With a subject, NATS skips the messages that have expired.
    const request = { seq, next_by_subj: '>' };
    const reply = await ask<{ message: StoredMessage }>(nats, `$JS.API.STREAM.MSG.GET.${STREAM}`, request);
    if (reply.error?.err_code === CODE_NO_MESSAGE) return;
    const { message } = checked(reply, `reading ${STREAM}`);
    yield message;
    seq = message.seq + 1;
  }
}

/** Without `Nats-Msg-Id`: the stream would ignore the copy for the next receiver, and the event that an outbox publishes again. */
function retryHeaders({ subject, hdrs }: StoredMessage) {
  const all = hdrs === undefined ? headers() : MsgHdrsImpl.decode(Buffer.from(hdrs, 'base64'));
  for (const name of all.keys()) if (name.startsWith('Nats-')) all.delete(name);
  if (!all.has(ORIGINAL_SUBJECT_HEADER)) all.set(ORIGINAL_SUBJECT_HEADER, subject);
  return all;
}
