/** Gitea's webhook deliveries. Forgejo sends the same headers beside its own. */
import * as z from 'zod';
import { cleanText, isRecord } from '@whoosh/stdx';
import {
  type Delivery,
  type ForgeEvent,
  type ParsedDelivery,
  type RejectedDelivery,
  type StoredDelivery,
  type WebhookFormat,
  type WebhookRequest,
} from '../../events.ts';
import { Flag, orElse, Text } from '../documents.ts';
import { isOwnCheck } from './protections.ts';
import { isSignedWith } from './signatures.ts';

const DELIVERY = 'X-Gitea-Delivery';
const EVENT = 'X-Gitea-Event';
const EVENT_TYPE = 'X-Gitea-Event-Type';
const JSON_TYPE = 'application/json';
const FORM_TYPE = 'application/x-www-form-urlencoded';
const EVENT_NAME = /^[a-z][a-z0-9_]{0,63}$/;

const EVENT_TYPES: ReadonlyMap<string, ForgeEvent['type']> = new Map([
  ['issues', 'issue'],
  ['issue_comment', 'comment'],
  ['push', 'push'],
  ['pull_request', 'pull_request'],
  ['pull_request_approved', 'review'],
  ['pull_request_rejected', 'review'],
  ['pull_request_comment', 'review'],
  ['status', 'checks'],
]);

const Login = orElse(
  z.object({ login: z.string() }).transform(({ login }) => login),
  '',
);
const Payload = z.object({
  repository: z.object({ id: z.number() }),
  action: Text,
  number: z.number().nullish(),
  issue: z.object({ number: z.number() }).nullish(),
  comment: z.object({ id: z.number(), body: z.string(), user: Login }).nullish(),
  pull_request: z.object({ number: z.number(), title: z.string(), merged: Flag }).nullish(),
  is_pull: Flag,
  ref: Text,
  sha: Text,
  before: Text,
  after: Text,
  total_commits: orElse(z.number(), 0),
  pusher: Login,
  sender: Login,
  context: Text,
});
type Payload = z.infer<typeof Payload>;

export const giteaWebhooks: WebhookFormat = {
  verify,
  parse,
  claimedEvent: (request) => request.header(EVENT) ?? '',
};

function verify(request: WebhookRequest, secrets: readonly string[]): Delivery | RejectedDelivery {
  const body = signedPayload(request);
  if (body === undefined)
    return { code: 'unsupported_media_type', message: `Content-Type must be ${JSON_TYPE} or ${FORM_TYPE}.` };
  if (!secrets.some((secret) => isSignedWith(secret, body, request.header('X-Gitea-Signature') ?? ''))) {
    const message =
      'The signature is missing or wrong. The secret of the webhook must be equal to WHOOSH_GITEA_WEBHOOK_TOKEN.';
    return { code: 'unauthenticated', message };
  }
  const id = z.uuid().safeParse(request.header(DELIVERY)).data?.toLowerCase();
  if (id === undefined) return invalid(`${DELIVERY} must be a UUID.`);
  const name = request.header(EVENT) ?? '';
  if (!EVENT_NAME.test(name)) return invalid(`${EVENT} is missing or invalid.`);
  const type = request.header(EVENT_TYPE) ?? name;
  if (!EVENT_NAME.test(type)) return invalid(`${EVENT_TYPE} is invalid.`);
  const headers = { 'Content-Type': JSON_TYPE, [DELIVERY]: id, [EVENT]: name, [EVENT_TYPE]: type };
  return payloadProblem(body) ?? { id, name, headers, body };
}

/** Gitea signs the raw body, or the decoded field `payload` of a form. */
function signedPayload(request: WebhookRequest): Uint8Array | undefined {
  const type = request.header('Content-Type')?.split(';', 1)[0]?.trim().toLowerCase();
  if (type === JSON_TYPE) return request.body;
  if (type !== FORM_TYPE) return undefined;
  return Buffer.from(new URLSearchParams(Buffer.from(request.body).toString()).get('payload') ?? '');
}

function payloadProblem(payload: Uint8Array): RejectedDelivery | undefined {
  try {
    const value: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(payload));
    return isRecord(value) ? undefined : invalid('The payload is not a JSON object.');
  } catch (cause) {
    const reason = cause instanceof Error ? cause.name : 'unknown';
    return { ...invalid('The payload is not valid JSON.'), details: { reason } };
  }
}

function invalid(message: string): RejectedDelivery {
  return { code: 'invalid_argument', message };
}

function parse({ headers, body }: StoredDelivery): ParsedDelivery {
  const name = headers[EVENT] ?? '';
  const type = EVENT_TYPES.get(name);
  const payload = Payload.safeParse(cleanText(parseBody(body))).data;
  return {
    id: headers[DELIVERY],
    name: type === undefined ? 'other' : name,
    event: type && payload && toEvent(type, payload),
    ...(type === 'checks' &&
      payload &&
      isOwnCheck(payload.context) && {
        ownStatusOn: { repositoryId: payload.repository.id, commit: payload.sha },
      }),
  };
}

function toEvent(type: ForgeEvent['type'], payload: Payload): ForgeEvent | undefined {
  const { action, comment, pull_request: pull, ref, before, after, pusher, sender, sha } = payload;
  const repositoryId = payload.repository.id;
  if (type === 'push')
    return { type, repositoryId, ref, before, after, pusher, commits: payload.total_commits };
  // No list of checks contains the statuses of WHOOSH, so they are no news.
  if (type === 'checks')
    return sha === '' || isOwnCheck(payload.context) ? undefined : { type, repositoryId, commit: sha };
  const number = payload.issue?.number ?? pull?.number ?? payload.number;
  if (typeof number !== 'number') return undefined;
  const common = { repositoryId, number };
  if (type === 'issue' || type === 'review') return { type, ...common };
  if (type === 'pull_request')
    return pull ? { type, ...common, action, title: pull.title, isMerged: pull.merged, sender } : undefined;
  if (!comment) return undefined;
  const { id: commentId, user: author, body } = comment;
  return { type, ...common, action, isOnPullRequest: payload.is_pull, commentId, author, body };
}

function parseBody(body: unknown): unknown {
  try {
    const text = body instanceof Uint8Array ? new TextDecoder().decode(body) : body;
    return typeof text === 'string' ? JSON.parse(text) : text;
  } catch {
    return undefined;
  }
}
