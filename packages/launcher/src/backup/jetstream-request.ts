import { type NatsConnection, PermissionViolationError } from '@nats-io/nats-core';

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

/** Whether NATS has rejected a request because the user lacks the permission. */
export function isPermissionViolation(cause: unknown): boolean {
  return (
    cause instanceof PermissionViolationError ||
    (cause instanceof Error && isPermissionViolation(cause.cause))
  );
}

export async function consumerNames(nats: NatsConnection, stream: string): Promise<string[]> {
  const names: string[] = [];
  for (let isMore = true; isMore;) {
    const request = `$JS.API.CONSUMER.NAMES.${stream}`;
    const reply = await ask<{ consumers: string[] | null; total: number }>(nats, request, {
      offset: names.length,
    });
    const { consumers: page, total } = checked(reply, `listing the consumers of ${stream}`);
    names.push(...(page ?? []));
    isMore = page !== null && page.length > 0 && names.length < total;
  }
  return [...new Set(names)];
}
