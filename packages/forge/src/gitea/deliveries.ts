/** Gitea's webhook deliveries. Forgejo sends the same headers beside its own. */
import * as z from 'zod';
import { cleanText } from '@whoosh/stdx';
import { type ForgeEvent, type ParsedDelivery, type StoredDelivery, type WebhookFormat } from '../events.ts';
import { Flag, orElse, Text } from './documents.ts';

const DELIVERY = 'X-Gitea-Delivery';
const EVENT = 'X-Gitea-Event';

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
});
type Payload = z.infer<typeof Payload>;

export const giteaWebhooks: WebhookFormat = { parse };

function parse({ headers, body }: StoredDelivery): ParsedDelivery {
  const name = headers[EVENT] ?? '';
  const type = EVENT_TYPES.get(name);
  const payload = Payload.safeParse(cleanText(parseJson(body))).data;
  return {
    id: headers[DELIVERY],
    name: type === undefined ? 'other' : name,
    event: type && payload && toEvent(type, payload),
  };
}

function toEvent(type: ForgeEvent['type'], payload: Payload): ForgeEvent | undefined {
  const { action, comment, pull_request: pull, ref, before, after, pusher, sha } = payload;
  const repositoryId = payload.repository.id;
  if (type === 'push')
    return { type, repositoryId, ref, before, after, pusher, commits: payload.total_commits };
  if (type === 'checks') return sha === '' ? undefined : { type, repositoryId, commit: sha };
  const number = payload.issue?.number ?? pull?.number ?? payload.number;
  if (typeof number !== 'number') return undefined;
  const common = { repositoryId, number };
  if (type === 'issue' || type === 'review') return { type, ...common };
  if (type === 'pull_request')
    return pull ? { type, ...common, action, title: pull.title, isMerged: pull.merged } : undefined;
  if (!comment) return undefined;
  const { id: commentId, user: author, body } = comment;
  return { type, ...common, action, isOnPullRequest: payload.is_pull, commentId, author, body };
}

function parseJson(body: unknown): unknown {
  try {
    const text = body instanceof Uint8Array ? new TextDecoder().decode(body) : body;
    return typeof text === 'string' ? JSON.parse(text) : text;
  } catch {
    return undefined;
  }
}
