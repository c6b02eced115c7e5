import { createHmac } from 'node:crypto';
import { type needs } from '@whoosh/contracts';

/** Another program that gets all events as webhooks. */
export interface Receiver {
  /** Names it in settings, logs, metrics and dead letters. Its address can contain a secret, so it is never shown. */
  readonly name: string;
  readonly url: string;
  /** n8n has one address per event, and answers 404 when no active workflow uses it. */
  readonly isN8n: boolean;
  /** A chat gets a message when a person is needed, instead of the events. */
  readonly chat?: needs.ChatFormat;
}

export interface OutgoingEvent {
  /** Such as `council.active`. */
  readonly name: string;
  readonly id: string;
  /** The CloudEvent, byte by byte. */
  readonly body: Uint8Array;
  readonly traceparent: string | undefined;
}

export interface WebhookRequest {
  readonly method?: 'PUT';
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** The name of an event in its subject `whoosh.v1.event.<noun>.<happened>.<id>`. */
export function eventNameOf(subject: string): string {
  return subject.split('.').slice(3, 5).join('.');
}

/**
 * Address and headers for one attempt. The signature covers the time and the body, so a receiver can reject changed and old requests:
 * HMAC-SHA256 of `<X-Whoosh-Timestamp>.<body>`.
 */
export function webhookRequest(
  { url: base, isN8n }: Receiver,
  event: OutgoingEvent,
  { secret, atMs }: { readonly secret: string; readonly atMs: number },
): WebhookRequest {
  const url = new URL(isN8n ? `${base.replace(/\/+$/, '')}/webhook/whoosh/${event.name}` : base);
  const { username, password } = url;
  // `fetch` rejects an address with a password.
  url.username = '';
  url.password = '';
  const login = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  const timestamp = String(Math.floor(atMs / 1_000));
  return {
    url: url.href,
    headers: {
      'Content-Type': 'application/json',
      'User-Agent': 'WHOOSH',
      'X-Whoosh-Event': event.name,
      'X-Whoosh-Event-Id': event.id,
      'X-Whoosh-Timestamp': timestamp,
      'X-Whoosh-Signature': `sha256=${signatureOf(secret, timestamp, event.body)}`,
      ...(username !== '' && { Authorization: `Basic ${Buffer.from(login).toString('base64')}` }),
      ...(event.traceparent !== undefined && { traceparent: event.traceparent }),
    },
  };
}

function signatureOf(secret: string, timestamp: string, body: Uint8Array): string {
  return createHmac('sha256', secret).update(`${timestamp}.`).update(body).digest('hex');
}
