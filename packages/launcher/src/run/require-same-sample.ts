import { ANSWER_MS_MAX } from '@whoosh/servers/limits';
import { commandLine } from '@whoosh/servers/messages';
import pg from 'pg';
import { type Backing } from './backing-processes.ts';

/**
 * Throws when the newest issue in the database is missing in the sample Gitea server: then this is another server. Its new issues would get
 * the numbers of the old ones, and WHOOSH would mix their work. Call it after the migrations: the database can be that of an earlier release.
 */
export async function requireSameSample({ databaseUrl, gitea }: Backing, token: string): Promise<void> {
  if (databaseUrl === undefined || gitea === undefined) return;
  const newest = await newestIssue(databaseUrl);
  if (newest === undefined) return;
  const { status, ok } = await fetch(`${gitea}/api/v1/repos/${newest.repository}/issues/${newest.number}`, {
    headers: { authorization: `token ${token}` },
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  });
  if (ok) return;
  if (status !== 404)
    throw new Error(`The sample Gitea server answers ${status} for ${newest.repository}#${newest.number}.`);
  throw new Error(
    `${newest.repository}#${newest.number} is in the database, but not in the sample Gitea server: delete the data of both with ${commandLine('reset')}, or restore a backup.`,
  );
}

async function newestIssue(
  databaseUrl: string,
): Promise<{ readonly repository: string; readonly number: number } | undefined> {
  const client = new pg.Client({ connectionString: databaseUrl });
  await client.connect();
  try {
    const { rows } = await client.query<{ repository: string; number: number }>(
      `select full_name as repository, number from tasks join repositories on repositories.id = repository_id
       where number is not null and tasks.removed_at is null and repositories.removed_at is null and missing_since is null
       order by number desc limit 1`,
    );
    return rows[0];
  } finally {
    await client.end();
  }
}
