import { pbkdf2Sync, randomBytes } from 'node:crypto';
import { type GiteaApi } from './gitea-api.ts';
import { type GiteaDatabase } from './gitea-database.ts';

export const ADMINISTRATOR = 'operator';
export const DEVELOPER = 'dev';

const TOKEN_NAME = 'whoosh-sample';

/** Makes `text` the user's sample token. The previous one stops working; tokens that people created stay. */
export function ensureToken(database: GiteaDatabase, login: string, text: string): void {
  if (!/^[0-9a-f]{40}$/.test(text))
    throw new Error(`The Gitea token of ${login} must be 40 hexadecimal digits in lower case`);
  const uid = database.userId(login);
  if (uid === undefined) throw new Error(`Gitea has no user ${login}`);
  const [known] = database.all<{ token_hash: string; token_salt: string }>(
    'select token_hash, token_salt from access_token where uid = ? and name = ?',
    uid,
    TOKEN_NAME,
  );
  if (known !== undefined && known.token_hash === hashToken(text, known.token_salt)) return;
  const salt = randomBytes(5).toString('hex');
  const nowS = Math.floor(Date.now() / 1_000);
  database.transaction(() => {
    // Gitea caches the row id of an accepted token, so an updated row would keep the old text valid.
    database.run('delete from access_token where uid = ? and name = ?', uid, TOKEN_NAME);
    database.insert('access_token', {
      uid,
      name: TOKEN_NAME,
      token_hash: hashToken(text, salt),
      token_salt: salt,
      token_last_eight: text.slice(-8),
      scope: 'all',
      created_unix: nowS,
      updated_unix: nowS,
    });
  });
}

/** The parameters are those of `HashToken` in Gitea's `models/auth`. */
function hashToken(text: string, salt: string): string {
  return pbkdf2Sync(text, salt, 10_000, 50, 'sha256').toString('hex');
}

/** Creates the user, or sets the password when it is another one. */
export async function ensureUser(api: GiteaApi, login: string, password: string): Promise<void> {
  const fields = { password, must_change_password: false };
  if (!(await api.exists(`/users/${login}`)))
    await api.send('POST', '/admin/users', { ...fields, username: login, email: `${login}@example.com` });
  else if (!(await api.acceptsPassword(login, password)))
    await api.send('PATCH', `/admin/users/${login}`, { ...fields, login_name: login, source_id: 0 });
}
