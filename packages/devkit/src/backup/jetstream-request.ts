import { type NatsConnection } from '@nats-io/nats-core';

export interface ApiError {
  readonly error?: { readonly err_code: number; readonly description: string };
}

export const REQUEST_TIMEOUT_MS = 30_000;

/** Sends a request to the API of JetStream. The reply can be an error. */
export async function ask<Reply extends object>(
  nats: NatsConnection,
  subject: string,
  body: object,
): Promise<Reply & ApiError> {
  const reply = await nats.request(subject, JSON.stringify(body), { timeout: REQUEST_TIMEOUT_MS });
  return reply.json<Reply & ApiError>();
}

/** Throws when the reply is an error. */
export function checked<Reply extends object>(reply: Reply & ApiError, doing: string): Reply {
  if (reply.error !== undefined) throw new Error(`${doing}: ${reply.error.description}`);
  return reply;
}
