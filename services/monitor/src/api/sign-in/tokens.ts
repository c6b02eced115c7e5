/** The table `sign_in_tokens`. The gateway signs and checks tokens, and the monitor remembers them by their digests. */
import { CallError, principalName, tokens } from '@whoosh/contracts';
import { type SignInTokens } from '@whoosh/db';
import { type Selectable, sql } from 'kysely';
import { type Service } from '../../base/service.ts';

/** The clock of a gateway can be behind, and would then accept an expired token. */
const KEPT_AFTER_EXPIRY_MS = 3_600_000;

export function serveTokens({ bus, db, clock, log }: Service): void {
  const expiringAfter = (at: number) =>
    db.selectFrom('sign_in_tokens').where(sql<boolean>`coalesce(expires_at, 'infinity') > ${new Date(at)}`);
  const revoke = async (id: string, by: string): Promise<tokens.TokenView> => {
    const row = await db
      .updateTable('sign_in_tokens')
      .where('sha256', 'like', `${id}%`)
      .set({
        revoked_by: sql`coalesce(revoked_by, ${by})`,
        revoked_at: sql`coalesce(revoked_at, ${new Date(clock.now())})`,
      })
      .returningAll()
      .executeTakeFirst();
    if (row === undefined)
      throw new CallError('not_found', `No token has the id ${id}. \`whoosh token list\` shows them.`);
    log.info({ by, id, user: row.user_name }, 'token revoked');
    return viewOf(row);
  };
  bus.serve(
    tokens.recordToken,
    async ({ is_revoked: isRevoked, user, expires_at: expiry, ...token }, ctx) => {
      const [by, now] = [principalName(ctx), clock.now()];
      const times = { expires_at: expiry === null ? null : new Date(expiry), created_at: new Date(now) };
      const row = {
        ...token,
        ...times,
        user_name: user,
        created_by: isRevoked ? null : by,
        revoked_by: null,
        revoked_at: null,
      };
      await db
        .deleteFrom('sign_in_tokens')
        .where('expires_at', '<', new Date(now - KEPT_AFTER_EXPIRY_MS))
        .execute();
      await db
        .insertInto('sign_in_tokens')
        .values(row)
        .onConflict((conflict) => conflict.doNothing())
        .execute();
      return isRevoked ? await revoke(token.sha256, by) : viewOf(row);
    },
  );
  bus.serve(tokens.revokeToken, ({ id }, ctx) => revoke(id, principalName(ctx)));
  bus.serve(tokens.listTokens, async () => {
    const query = expiringAfter(clock.now()).selectAll().orderBy('created_at', 'desc');
    return { items: (await query.limit(tokens.TOKENS_LISTED_MAX).execute()).map(viewOf) };
  });
  bus.serve(tokens.listRevoked, async () => {
    const query = expiringAfter(clock.now() - KEPT_AFTER_EXPIRY_MS)
      .select('sha256')
      .where('revoked_at', 'is not', null);
    return { items: (await query.execute()).map(({ sha256 }) => sha256) };
  });
}

function viewOf(row: Selectable<SignInTokens>): tokens.TokenView {
  return {
    id: row.sha256.slice(0, tokens.TOKEN_ID_CHARACTERS),
    user: row.user_name,
    repositories: row.repositories,
    may_write: row.may_write,
    expires_at: row.expires_at?.toISOString() ?? null,
    created_by: row.created_by,
    revoked_by: row.revoked_by,
    revoked_at: row.revoked_at?.toISOString() ?? null,
  };
}
