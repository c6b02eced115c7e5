import { type Consumer, type JsMsg } from '@nats-io/jetstream';
import { type NatsConnection, type Status } from '@nats-io/transport-node';

export interface ReadConsumerOptions {
  readonly connection: NatsConnection;
  readonly batchMax: number;
  readonly signal: AbortSignal;
}

/** The client's type hides `stop`, which removes the listener. */
type Statuses = AsyncIterable<Status> & { stop(): void };

/**
 * Yields the messages of a consumer until `signal` aborts or the connection was made again. Then the caller continues with a new call.
 * Throws if the messages end for another reason.
 *
 * The client can continue by itself, but it waits about 30 s when its first request after the reconnect fails. That happens when a server
 * accepts connections before its streams answer.
 */
export async function* readConsumer(
  consumer: Consumer,
  { connection, batchMax, signal }: ReadConsumerOptions,
): AsyncGenerator<JsMsg, void> {
  const messages = await consumer.consume({ max_messages: batchMax });
  const statuses = connection.status() as Statuses;
  const reconnected = new AbortController();
  const watch = async (): Promise<void> => {
    for await (const { type } of statuses) if (type === 'reconnect') reconnected.abort();
  };
  void watch();
  const ending = AbortSignal.any([signal, reconnected.signal]);
  const stop = (): void => messages.stop();
  ending.addEventListener('abort', stop, { once: true });
  // The signal can abort before the listener was added.
  if (ending.aborted) stop();
  try {
    yield* messages;
  } finally {
    ending.removeEventListener('abort', stop);
    statuses.stop();
    stop();
  }
  if (!ending.aborted) throw new Error(`the consumer of ${(await consumer.info(true)).stream_name} ended`);
}
