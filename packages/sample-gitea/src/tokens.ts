/** Gitea's API cannot be given the text of a token, so these functions write the rows themselves. */
import { pbkdf2Sync, randomBytes } from 'node:crypto';
import { type GiteaDatabase } from './gitea-database.ts';

const PRESENT = 'whoosh-sample';
const PREVIOUS = 'whoosh-sample-previous';
const TEMPORARY = 'whoosh-sample-job';
const TOKEN_BYTES = 20;

export const isTokenText = (text: string): boolean => /^[0-9a-f]{40}$/.test(text);

/**
 * Makes `text` the user's sample token. The previous one stays valid until the next change, because the services of a stack get a new
 * token minutes after this job.
 */
export function ensureToken(database: GiteaDatabase, uid: number, text: string): void {
  const known = database.all<{ name: string; token_hash: string; token_salt: string }>(
    'select name, token_hash, token_salt from access_token where uid = ? and name = ?',
    uid,
    PRESENT,
  );
  if (known.some((row) => row.token_hash === hashToken(text, row.token_salt))) return;
  database.transaction(() => {
    deleteToken(database, uid, PREVIOUS);
    database.run('update access_token set name = ? where uid = ? and name = ?', PREVIOUS, uid, PRESENT);
    insertToken(database, { uid, name: PRESENT, text, scope: 'all' });
  });
}

/** A token that nobody else knows. It is deleted when it is disposed, or by the next call after a crash. */
export function temporaryToken(database: GiteaDatabase, uid: number): { readonly text: string } & Disposable {
  const text = randomBytes(TOKEN_BYTES).toString('hex');
  deleteToken(database, uid, TEMPORARY);
  insertToken(database, { uid, name: TEMPORARY, text, scope: 'all' });
  return { text, [Symbol.dispose]: () => deleteToken(database, uid, TEMPORARY) };
}

export function insertToken(
  database: GiteaDatabase,
  {
    text,
    ...row
  }: { readonly uid: number; readonly name: string; readonly text: string; readonly scope: string },
): void {
  const salt = randomBytes(5).toString('hex');
  const nowS = Math.floor(Date.now() / 1_000);
  database.insert('access_token', {
    ...row,
    token_hash: hashToken(text, salt),
    token_salt: salt,
    token_last_eight: text.slice(-8),
    created_unix: nowS,
    updated_unix: nowS,
  });
}

function deleteToken(database: GiteaDatabase, uid: number, name: string): void {
  database.run('delete from access_token where uid = ? and name = ?', uid, name);
}

/** The parameters are those of `HashToken` in Gitea's `models/auth`. */
function hashToken(text: string, salt: string): string {
  return pbkdf2Sync(text, salt, 10_000, 50, 'sha256').toString('hex');
}
