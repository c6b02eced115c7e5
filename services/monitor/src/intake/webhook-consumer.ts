/**
 * Webhook deliveries. A delivery only names an issue or a pull request: its content can be old, so the monitor reads it again. Comments,
 * pushes and pull requests become events too.
 */
import { repositories as contract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type EntityWriter } from '@whoosh/entities';
import { type EntityOf, type InboxHandler, type InboxMessage, type OutboxWriter } from '@whoosh/outbox';
import { truncateUtf8 } from '@whoosh/stdx';
import { type Log } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { type MonitorMetrics } from '../metrics.ts';
import { isMonitored, type Repository } from '../repositories/domain/repository.ts';
import { type RepositoryStore } from '../repositories/store.ts';
import { cleanText } from '../shared/domain/clean-text.ts';
import { type ChangeHints } from './change-hints.ts';
import { type IssueRecorder } from './issue-recorder.ts';
import * as z from 'zod';

export interface InboxDeps {
  readonly db: Kysely<DB>;
  readonly writer: EntityWriter;
  readonly outbox: OutboxWriter;
  readonly repositories: RepositoryStore;
  readonly recorder: IssueRecorder;
  readonly hints: ChangeHints;
  readonly metrics: MonitorMetrics;
  readonly log: Log;
}

const EXCERPT_BYTES_MAX = 1_024;
const Login = z.object({ login: z.string() });
const Delivery = z.object({
  action: z.string().optional(),
  number: z.number().optional(),
  issue: z.object({ number: z.number(), title: z.string() }).optional(),
  comment: z.object({ id: z.number(), body: z.string(), user: Login.nullish() }).optional(),
  pull_request: z.object({ number: z.number(), title: z.string(), merged: z.boolean().nullish() }).optional(),
  repository: z.object({ id: z.number(), full_name: z.string() }).optional(),
  ref: z.string().optional(),
  sha: z.string().optional(),
  before: z.string().optional(),
  after: z.string().optional(),
  total_commits: z.number().optional(),
  pusher: Login.nullish(),
  is_pull: z.boolean().optional(),
});
type Delivery = z.infer<typeof Delivery>;

/** Deliveries of one issue are handled in order. Those of other issues do not wait for them. */
export const issueOfDelivery: EntityOf = ({ body }) => {
  const delivery = parse(body);
  if (delivery?.repository === undefined) return undefined;
  const number = delivery.issue?.number ?? delivery.pull_request?.number ?? delivery.number;
  return number === undefined ? String(delivery.repository.id) : `${delivery.repository.id}#${number}`;
};

const KNOWN_EVENTS = new Set([
  'issues',
  'issue_comment',
  'push',
  'pull_request',
  'pull_request_approved',
  'pull_request_rejected',
  'pull_request_comment',
  'status',
]);

export function onDelivery(deps: InboxDeps): InboxHandler {
  return async (message) => {
    const event = message.headers['X-Gitea-Event'] ?? '';
    deps.metrics.deliveries.inc({ event: KNOWN_EVENTS.has(event) ? event : 'other' });
    const delivery = parse(message.body);
    if (delivery?.repository === undefined) return;
    const repository = await deps.repositories.byGiteaId(deps.db, delivery.repository.id);
    if (repository !== undefined && isMonitored(repository))
      await handle(deps, { event, delivery, repository, message });
  };
}

interface KnownDelivery {
  readonly event: string;
  readonly delivery: Delivery;
  readonly repository: Repository;
  readonly message: InboxMessage;
}

async function handle(
  deps: InboxDeps,
  { event, delivery, repository, message }: KnownDelivery,
): Promise<void> {
  const deliveryId = message.headers['X-Gitea-Delivery'] ?? message.eventId;
  const common = { repository_id: repository.id, full_name: repository.fullName, delivery_id: deliveryId };
  const { issue, comment, pull_request: pull } = delivery;
  if (event === 'issues') {
    const number = issue?.number ?? delivery.number;
    if (number !== undefined) await deps.recorder.recordNumber(repository, number, 'webhook', message);
  } else if (event === 'issue_comment' && issue !== undefined && comment !== undefined) {
    const data = {
      ...common,
      number: issue.number,
      action: delivery.action ?? '',
      comment_id: comment.id,
      author: comment.user?.login ?? '',
      body_excerpt: truncateUtf8(comment.body, EXCERPT_BYTES_MAX).text,
    };
    await publish(deps, contract.issueCommented, deliveryId, data);
    await deps.hints.changed(repository, [issue.number]);
    // "Comment and close" changes the issue too.
    if (delivery.is_pull !== true)
      await deps.recorder.recordNumber(repository, issue.number, 'webhook', message);
  } else if (event === 'push') {
    const data = {
      ...common,
      ref: delivery.ref ?? '',
      before: delivery.before ?? '',
      after: delivery.after ?? '',
      total_commits: delivery.total_commits ?? 0,
      pusher: delivery.pusher?.login ?? '',
    };
    await publish(deps, contract.repositoryPushed, deliveryId, data);
  } else if (event === 'status' && delivery.sha !== undefined) {
    await deps.hints.checked(repository, delivery.sha);
  } else if (event.startsWith('pull_request') && pull !== undefined) {
    await deps.hints.changed(repository, [pull.number]);
    if (event !== 'pull_request') return;
    const data = {
      ...common,
      number: pull.number,
      action: delivery.action ?? '',
      title: truncateUtf8(pull.title, EXCERPT_BYTES_MAX).text,
      merged: pull.merged ?? false,
    };
    await publish(deps, contract.pullRequestChanged, deliveryId, data);
  } else {
    deps.log.debug({ event, delivery: deliveryId }, 'delivery ignored');
  }
}

/** The id of the event depends on the delivery, so a repeated delivery publishes nothing new. */
async function publish(
  { writer, outbox }: InboxDeps,
  event: Parameters<OutboxWriter['recordEvent']>[1],
  deliveryId: string,
  data: { repository_id: string },
): Promise<void> {
  const plain = { id: data.repository_id, data, causationId: deliveryId, dedupeKey: deliveryId };
  await writer.transaction(({ trx }) => outbox.recordEvent(trx, event, plain));
}

/** Undefined when the body is no delivery of Gitea. Its signature was correct, so it is ignored and not reported. */
function parse(body: unknown): Delivery | undefined {
  try {
    const text = body instanceof Uint8Array ? new TextDecoder().decode(body) : body;
    const parsed = Delivery.safeParse(cleanText(typeof text === 'string' ? JSON.parse(text) : text));
    return parsed.success ? parsed.data : undefined;
  } catch {
    return undefined;
  }
}
