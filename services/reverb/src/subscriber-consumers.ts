/** Creates the consumers of subscribers, and answers as JetStream does. They read without reverb afterwards. */
import { randomUUID } from 'node:crypto';
import { type Bus } from '@whoosh/bus';
import { SUBSCRIBERS } from '@whoosh/contracts';
import { sanitizeConsumerRequest } from './domain/subscriber-consumer.ts';

/** Clients wait 5 s. */
const CREATE_TIMEOUT_MS = 4_000;
const RUNNING_MAX = SUBSCRIBERS.consumersMax;
const CODE_BAD_REQUEST = 10003;
const CODE_UNAVAILABLE = 10008;

export function serveSubscriberConsumers({ connection }: Pick<Bus, 'connection'>): Disposable {
  let running = 0;
  const create = async (readBody: () => unknown): Promise<string> => {
    if (running >= RUNNING_MAX) return refusal(503, 'too many requests for consumers at once');
    running += 1;
    try {
      const request = sanitizeConsumerRequest(readBody());
      if (typeof request === 'string') return refusal(400, request);
      const name = request.config.durable_name ?? request.config.name ?? randomUUID();
      const reply = await connection.request(
        `$JS.API.CONSUMER.CREATE.${SUBSCRIBERS.copy}.${name}`,
        JSON.stringify({ ...request, stream_name: SUBSCRIBERS.copy, config: { ...request.config, name } }),
        { timeout: CREATE_TIMEOUT_MS },
      );
      return reply.string();
    } catch (cause) {
      return refusal(cause instanceof SyntaxError ? 400 : 503, String(cause));
    } finally {
      running -= 1;
    }
  };
  const subscription = connection.subscribe(`${SUBSCRIBERS.consumerRequests}.>`, {
    queue: 'reverb',
    callback: (failure, message) => {
      if (failure !== null) return;
      create(() => message.json())
        .then((answer) => message.respond(answer))
        // The connection has closed, and the subscriber asks again.
        .catch(() => undefined);
    },
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}

function refusal(code: 400 | 503, description: string): string {
  return JSON.stringify({
    type: 'io.nats.jetstream.api.v1.consumer_create_response',
    error: { code, err_code: code === 400 ? CODE_BAD_REQUEST : CODE_UNAVAILABLE, description },
  });
}
