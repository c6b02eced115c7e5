import { type RequestHandler } from 'express';
import { CallError, INBOX_PREFIX } from '@whoosh/contracts';
import { PublishRejected, type Bus } from '@whoosh/bus';
import { type Delivery, type WebhookFormat } from '@whoosh/forge';
import { describeSpan, inSpan } from '@whoosh/lifecycle/telemetry';
import { HttpError } from '../domain/failure.ts';

export interface WebhookOptions {
  readonly format: WebhookFormat;
  readonly bus: Bus;
  /** The current secret first, then the previous one during a rotation. Without a secret, the endpoint rejects all deliveries. */
  readonly secrets: readonly string[];
  readonly onStored: (result: 'stored' | 'duplicate') => void;
  /** Gets the error code and the event name that the sender claims. */
  readonly onRejected: (code: string, event: string) => void;
  readonly onFailed: () => void;
}

const STORE_TIMEOUT_MS = 4_000;
const EVENT_CHARACTERS_MAX = 64;
const DISABLED = {
  code: 'disabled',
  message: 'Webhooks are disabled, because WHOOSH_GITEA_WEBHOOK_TOKEN is not set. Polling continues.',
  details: {},
} as const;

/** Checks signature, headers and body. Passes a valid delivery to the next handlers in `response.locals`. */
export function checkDelivery({ format, secrets, onRejected }: WebhookOptions): RequestHandler {
  return (request, response, next) => {
    const body = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0);
    const received = { header: (name: string) => request.get(name), body };
    const result = secrets.length === 0 ? DISABLED : format.verify(received, secrets);
    if ('code' in result) {
      onRejected(result.code, format.claimedEvent(received).slice(0, EVENT_CHARACTERS_MAX));
      throw new HttpError(result.code, result.message, result.details);
    }
    response.locals['delivery'] = result;
    next();
  };
}

/** Stores the delivery in the stream, then answers 202. Gitea never repeats a delivery, so a 202 must mean that it is stored. */
export function storeDelivery(options: WebhookOptions): RequestHandler {
  return async (_request, response) => {
    const delivery = response.locals['delivery'] as Delivery;
    describeSpan({ 'gitea.event': delivery.name });
    const { duplicate } = await inSpan(
      'send WHOOSH_INBOX',
      { kind: 'producer', attributes: messageAttributes(delivery) },
      () => publish(options, delivery),
    );
    options.onStored(duplicate ? 'duplicate' : 'stored');
    response.status(202).json({
      status: 'success',
      data: { delivery: delivery.id, duplicate },
      message: duplicate ? 'The delivery was stored before' : 'Delivery stored',
    });
  };
}

function messageAttributes({ id }: Delivery) {
  return {
    'messaging.system': 'nats',
    'messaging.operation.name': 'send',
    'messaging.operation.type': 'send',
    'messaging.destination.name': 'WHOOSH_INBOX',
    'messaging.message.id': id,
  };
}

async function publish(
  { bus, onFailed }: WebhookOptions,
  delivery: Delivery,
): Promise<{ duplicate: boolean }> {
  try {
    return await bus.publishToStream(`${INBOX_PREFIX}.${delivery.id}`, delivery.body, {
      id: delivery.id,
      timeoutMs: STORE_TIMEOUT_MS,
      headers: delivery.headers,
    });
  } catch (cause) {
    onFailed();
    if (cause instanceof PublishRejected && cause.reason === 'too_large') {
      throw new HttpError('too_large', 'The delivery is larger than the maximum message size of NATS.');
    }
    if (cause instanceof PublishRejected) {
      throw new CallError(
        'unavailable',
        'The stream WHOOSH_INBOX does not accept the delivery. Polling continues.',
        {
          cause,
        },
      );
    }
    throw cause;
  }
}
