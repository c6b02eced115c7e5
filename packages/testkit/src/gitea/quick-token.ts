import { randomInt, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { until } from '../until.ts';

const DATABASE_BUSY_TIMEOUT_MS = 20_000;
const LIFETIME_S = 24 * 3_600;

interface GiteaFiles {
  readonly directory: string;
  readonly databaseFile: string;
}

/**
 * An OAuth2 access token of a running Gitea, which accepts it in place of a personal token and enforces the same scopes. Gitea 1.25.5
 * hashes a personal token 10,000 times for each request: on a processor without SHA instructions, that is most of the server's time.
 */
export async function quickToken(
  server: GiteaFiles & { readonly url: string },
  login: string,
  scopes: readonly string[],
): Promise<string> {
  const token = grantAccess(server, login, scopes);
  // Gitea's connections share one cache of SQLite. While one of them reads, none sees what another process has written.
  const isAccepted = async () => {
    const headers = { authorization: `token ${token}` };
    const response = await fetch(`${server.url}/api/v1/version`, { headers });
    await response.arrayBuffer();
    return response.status !== 401;
  };
  await until(isAccepted, { describe: `Gitea to accept a new token of ${login}` });
  return token;
}

function grantAccess(
  { directory, databaseFile }: GiteaFiles,
  login: string,
  scopes: readonly string[],
): string {
  using database = new DatabaseSync(databaseFile, { timeout: DATABASE_BUSY_TIMEOUT_MS });
  // A user has one grant for each application. Gitea does not read the application when it checks a token.
  const { changes, lastInsertRowid: grant } = database
    .prepare(
      'insert into oauth2_grant (user_id, application_id, scope) select id, ?, ? from user where lower_name = ?',
    )
    .run(-randomInt(1, 2 ** 40), scopes.join(' '), login.toLowerCase());
  if (changes === 0) throw new Error(`Gitea has no user ${login}.`);
  const iat = Math.floor(Date.now() / 1_000) - 1;
  const parts = [
    { alg: 'ES256', typ: 'JWT' },
    { gnt: Number(grant), tt: 0, iat, exp: iat + LIFETIME_S },
  ];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const key = readFileSync(join(directory, 'data/jwt/private.pem'));
  return `${signed}.${sign('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

export function revokeQuickTokens({ databaseFile }: GiteaFiles): void {
  using database = new DatabaseSync(databaseFile, { timeout: DATABASE_BUSY_TIMEOUT_MS });
  database.exec('delete from oauth2_grant where application_id < 0');
}
