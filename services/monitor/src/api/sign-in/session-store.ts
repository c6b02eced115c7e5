import { type Connection } from '@whoosh/db';
import * as z from 'zod';
import { type Secret } from '@whoosh/lifecycle/config';
import { type Instant } from '@whoosh/stdx';
import { Sealer } from './sealer.ts';

/** A further sign-in of the person ends the oldest session. */
const SESSIONS_PER_GRANT_MAX = 50;

const Credentials = z.object({
  /** The tokens go only to the server that has issued them. */
  baseUrl: z.string(),
  application: z.object({ clientId: z.string(), clientSecret: z.string().optional() }),
  tokens: z.object({ access: z.string(), refresh: z.string() }),
});
export type Credentials = z.infer<typeof Credentials>;

export interface StoredGrant {
  readonly key: string;
  readonly credentials: Credentials;
  readonly sealed: Buffer;
}

/**
 * The sessions of people. Gitea can be set to accept only the newest refresh token of a grant, so all sessions of a grant share their
 * tokens. The monitor is the only writer of `sign_in_sessions`.
 */
export class SessionStore {
  readonly #db: Connection;
  readonly #sealer: Sealer<Credentials>;

  constructor(db: Connection, keys: readonly Secret[]) {
    this.#db = db;
    this.#sealer = new Sealer(keys, 'sign-in session', Credentials);
  }

  /** Returns false when the token already stands for a session. */
  async open(
    session: { readonly digest: string; readonly grantKey: string; readonly expiresAt: Instant },
    credentials: Credentials,
    now: Instant,
  ): Promise<boolean> {
    const db = this.#db;
    const { digest, grantKey, expiresAt } = session;
    const sealed = this.#sealer.seal(credentials);
    const surplus = db
      .selectFrom('sign_in_sessions')
      .select('token_sha256')
      .where('grant_key', '=', grantKey)
      .orderBy('expires_at', 'desc')
      .offset(SESSIONS_PER_GRANT_MAX - 1);
    await db
      .deleteFrom('sign_in_sessions')
      .where((where) =>
        where.or([where('expires_at', '<=', new Date(now)), where('token_sha256', 'in', surplus)]),
      )
      .execute();
    await db.updateTable('sign_in_sessions').set({ sealed }).where('grant_key', '=', grantKey).execute();
    const { numInsertedOrUpdatedRows: rows } = await db
      .insertInto('sign_in_sessions')
      .values({ token_sha256: digest, grant_key: grantKey, sealed, expires_at: new Date(expiresAt) })
      .onConflict((conflict) => conflict.doNothing())
      .executeTakeFirstOrThrow();
    return rows === 1n;
  }

  async find(digest: string, now: Instant): Promise<{ grantKey: string; expiresAt: Date } | undefined> {
    return this.#db
      .selectFrom('sign_in_sessions')
      .select(['grant_key as grantKey', 'expires_at as expiresAt'])
      .where('token_sha256', '=', digest)
      .where('expires_at', '>', new Date(now))
      .executeTakeFirst();
  }

  async end(digest: string): Promise<void> {
    await this.#db.deleteFrom('sign_in_sessions').where('token_sha256', '=', digest).execute();
  }

  /** Undefined when the grant has no session, or its key is lost. */
  async readGrant(key: string): Promise<StoredGrant | undefined> {
    const row = await this.#db
      .selectFrom('sign_in_sessions')
      .select('sealed')
      .where('grant_key', '=', key)
      .orderBy('expires_at', 'desc')
      .executeTakeFirst();
    const opened = row && this.#sealer.open(row.sealed);
    return row && opened && { key, credentials: opened.value, sealed: row.sealed };
  }

  async saveGrant(key: string, credentials: Credentials): Promise<void> {
    const sealed = this.#sealer.seal(credentials);
    await this.#db.updateTable('sign_in_sessions').set({ sealed }).where('grant_key', '=', key).execute();
  }

  /** Ends all sessions of a grant. Returns false when they have got other tokens since the grant was read. */
  async endGrant({ key, sealed }: StoredGrant): Promise<boolean> {
    const { numDeletedRows } = await this.#db
      .deleteFrom('sign_in_sessions')
      .where('grant_key', '=', key)
      .where('sealed', '=', sealed)
      .executeTakeFirstOrThrow();
    return numDeletedRows > 0n;
  }

  /** Encrypts with the current key what a former key has encrypted. */
  async reseal(): Promise<void> {
    const rows = await this.#db.selectFrom('sign_in_sessions').select('sealed').distinct().execute();
    for (const { sealed } of rows) {
      const renewed = this.#sealer.open(sealed)?.renewed;
      if (renewed !== undefined)
        await this.#db
          .updateTable('sign_in_sessions')
          .set({ sealed: renewed })
          .where('sealed', '=', sealed)
          .execute();
    }
  }
}
