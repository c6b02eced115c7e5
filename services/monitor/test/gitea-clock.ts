/** A test cannot set the clock of the real server, so the proxy shifts the times that Gitea sends and receives. */
import { DatabaseSync } from 'node:sqlite';
import { type GiteaProxy, type TestGitea } from '@whoosh/testkit';

const DATABASE_BUSY_TIMEOUT_MS = 20_000;
const TABLES = ['issue', 'comment', 'review'];

/** Returns a function that sets how far Gitea's clock is ahead of ours, in whole seconds. */
export function controlClock(gitea: TestGitea, proxy: GiteaProxy): (offsetMs: number) => Promise<void> {
  let offsetMs = 0;
  const shifted = (time: string, ms: number) => new Date(Date.parse(time) + ms);
  const shift = (key: string, value: unknown) =>
    key.endsWith('_at') && typeof value === 'string' ? shifted(value, offsetMs).toISOString() : value;
  proxy.intercept(async ({ query }, forward) => {
    if (offsetMs === 0) return forward();
    const since = query.get('since');
    if (since !== null) query.set('since', shifted(since, -offsetMs).toISOString());
    const response = await forward();
    response.headers.set('date', shifted(response.headers.get('date') ?? '', offsetMs).toUTCString());
    if (response.body !== undefined && !Buffer.isBuffer(response.body))
      response.body = JSON.parse(JSON.stringify(response.body), shift);
    return response;
  });
  return (nextMs) =>
    proxy.whilePaused(() => {
      // What happened before keeps the time at which clients of the proxy have seen it.
      using database = new DatabaseSync(gitea.databaseFile, { timeout: DATABASE_BUSY_TIMEOUT_MS });
      for (const table of TABLES)
        database
          .prepare(`update ${table} set created_unix = created_unix + ?1, updated_unix = updated_unix + ?1`)
          .run((offsetMs - nextMs) / 1_000);
      offsetMs = nextMs;
    });
}
