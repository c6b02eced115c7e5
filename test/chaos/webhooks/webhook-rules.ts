/** What must be true when webhook deliveries were dropped, doubled and reordered, and all changes have ended. */

/** The gateway accepts 100 deliveries per second. Polling finds the changes of the others. */
const TOO_MANY_REQUESTS = 429;

export interface IssueState {
  readonly number: number;
  readonly title: string;
  readonly state: string;
}

export interface Attempt {
  readonly id: string;
  readonly event: string;
  readonly outcome: 'delivered' | 'failed' | 'dropped';
  /** Null without a response. */
  readonly status: number | null;
}

export interface WebhookRecord {
  /** As Gitea has them. */
  readonly issues: readonly IssueState[];
  /** One entry per task that WHOOSH has stored. */
  readonly tasks: readonly IssueState[];
  /** Each attempt to send a delivery. */
  readonly attempts: readonly Attempt[];
  /** The delivery of each published event about a comment. */
  readonly events: readonly string[];
}

/** All violations, as text. */
export function judgeWebhooks(record: WebhookRecord): readonly string[] {
  return [...judgeTasks(record), ...judgeDeliveries(record)];
}

export function* judgeTasks({ issues, tasks }: Pick<WebhookRecord, 'issues' | 'tasks'>): Generator<string> {
  for (const { number, title, state } of issues) {
    const own = tasks.filter((task) => task.number === number);
    if (own.length !== 1) yield `#${number} has ${own.length} tasks`;
    for (const task of own) {
      if (task.title !== title) yield `#${number} is "${title}", its task "${task.title}"`;
      if (task.state !== state) yield `#${number} is ${state}, its task ${task.state}`;
    }
  }
}

/** Polling repairs tasks, so only the events about comments show that an accepted delivery was lost. */
function* judgeDeliveries({ attempts, events }: WebhookRecord): Generator<string> {
  for (const { id, outcome, status } of attempts) {
    if (outcome === 'failed' && status !== TOO_MANY_REQUESTS)
      yield `the delivery ${id} has failed with ${status ?? 'no response'}`;
  }
  const accepted = attempts.filter(
    ({ event, outcome }) => event === 'issue_comment' && outcome === 'delivered',
  );
  if (accepted.length === 0) yield 'no delivery about a comment was accepted';
  const published = Map.groupBy(events, (id) => id);
  for (const id of new Set([...accepted.map((attempt) => attempt.id), ...events])) {
    const count = published.get(id)?.length ?? 0;
    if (count !== 1) yield `the delivery ${id} has ${count} events`;
  }
}
