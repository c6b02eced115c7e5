import { jetstreamManager } from '@nats-io/jetstream';
import { STREAMS } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { OWNERS, readIssues } from './collect-record.ts';

const TIMEOUT_MS = 300_000;
const UNFINISHED = [
  `tasks where kind = 'work' and status not in ('completed', 'cancelled')`,
  `councils where status not in ('completed', 'failed', 'cancelled')`,
  'issue_comments where posted_sha256 is distinct from body_sha256',
  `deployments where status not in ('removed', 'failed')`,
  ...OWNERS.flatMap((owner) => [
    `${owner}_inbox where done_at is null`,
    `${owner}_outbox where published_at is null`,
  ]),
];

/** Waits until all work on issues has ended, and all messages, events and comments are handled. Returns what is missing after the limit. */
export async function settled(whoosh: RunningWhoosh): Promise<readonly string[]> {
  let missing = '';
  const isSettled = async () => {
    const open = (await readIssues(whoosh)).filter(
      ({ kind, pullRequests }) => !pullRequests.some(({ isMerged }) => isMerged || kind === 'brief'),
    );
    missing = open.map(({ number }) => `#${number}`).join(', ');
    if (missing !== '') return false;
    missing = (await unhandledMessages(whoosh)).join(', ');
    if (missing !== '') return false;
    for (const table of UNFINISHED) {
      const { rows } = await whoosh.database.query<{ count: string }>(`select count(*) from ${table}`);
      missing = `${rows[0]?.count} ${table}`;
      if (rows[0]?.count !== '0') return false;
    }
    return true;
  };
  return await until(isSettled, { timeoutMs: TIMEOUT_MS, everyMs: 1_000 }).then(
    () => [],
    (cause: unknown) => [`the work has not ended: ${missing} (${String(cause)})`],
  );
}

async function unhandledMessages({ nats }: RunningWhoosh): Promise<readonly string[]> {
  const jsm = await jetstreamManager(nats, { checkAPI: false });
  const found: string[] = [];
  for (const stream of [STREAMS.WHOOSH_INBOX.name, STREAMS.WHOOSH_EVENTS.name]) {
    for await (const { name, config, num_pending: waiting, num_ack_pending: taken } of jsm.consumers.list(
      stream,
    )) {
      if (config.durable_name !== undefined && waiting + taken > 0)
        found.push(`${waiting + taken} messages for ${name}`);
    }
  }
  return found;
}
