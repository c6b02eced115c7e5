import { type HealthReport } from '@whoosh/bus';
import { type Connection, databaseHealth } from '@whoosh/db';
import { type Forge } from '@whoosh/forge';
import { type Inbox, type OutboxRelay } from '@whoosh/outbox';
import { type IssueProblems } from './intake/issue-problems.ts';
import { type GiteaConnection } from './repositories/connection/gitea-connection.ts';

interface HealthSources {
  readonly db: Connection;
  readonly forge: Forge;
  readonly problems: IssueProblems;
  readonly relay: OutboxRelay;
  readonly inbox: Inbox;
  readonly connection: GiteaConnection;
}

const DEGRADED_AFTER_MS = 60_000;
const SHOWN_MAX = 20;

/** Degraded when Gitea or the database does not work, a consumer is paused, or one object has failed for more than a minute. */
export async function monitorHealth(sources: HealthSources): Promise<HealthReport> {
  const { db, forge, problems, relay, inbox, connection } = sources;
  const [database, messages] = [await databaseHealth(db), await inbox.health()];
  const skipped = problems.list();
  const isLong = skipped.some(({ since }) => Date.now() - since > DEGRADED_AFTER_MS);
  const isOk = forge.state === 'ok' && database.state === 'ok' && !messages.isDegraded && !isLong;
  const repositories = database.state === 'ok' ? await unreadRepositories(db) : [];
  return {
    status: isOk ? 'ok' : 'degraded',
    dependencies: { gitea: forge.state, database: database.state },
    details: {
      endpoint: connection.current?.baseUrl ?? null,
      database: database.statistics,
      outbox_lag_seconds: relay.lagSeconds(),
      repositories,
      inbox: messages,
      skipped_issues: skipped.slice(0, SHOWN_MAX).map(({ repositoryId, issue, problem, since }) => ({
        repository_id: repositoryId,
        issue,
        problem,
        since: new Date(since).toISOString(),
      })),
    },
  };
}

/** The monitored repositories that cannot be read, with the reason. */
async function unreadRepositories(db: Connection): Promise<{ name: string; error: string; since: string }[]> {
  const rows = await db
    .selectFrom('repositories')
    .select(['full_name', 'sync_error', 'updated_at'])
    .where('sync_status', '=', 'error')
    .where('removed_at', 'is', null)
    .orderBy('updated_at')
    .limit(SHOWN_MAX)
    .execute();
  return rows.map(({ full_name: name, sync_error: error, updated_at: since }) => ({
    name,
    error: error ?? 'unknown',
    since: new Date(since).toISOString(),
  }));
}
