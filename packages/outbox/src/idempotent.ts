import { type CallContext } from '@whoosh/bus';
import { CallError, type KeyedCallContract, type Principal } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { canonicalJson, sha256Hex } from '@whoosh/stdx';
import { sql, type Transaction } from 'kysely';
import { jsonText } from './json-text.ts';
import { type OutboxService, processedTable } from './tables.ts';

const KEPT_HOURS = 24;

export interface IdempotentCall {
  /** The owner of the key. Two principals can use the same key for different calls. */
  readonly principal: Pick<Principal, 'kind' | 'id'> | undefined;
  /** The name of the call, such as `team.create`. */
  readonly route: string;
  /** The caller's `Idempotency-Key`. Without one, each call has its own effect. */
  readonly key: string | undefined;
  /** SHA-256 of the canonical request. */
  readonly bodyDigest: string;
}

/** What identifies a repeated call: principal, name, idempotency key and request. */
export function idempotentCall<Request, Reply>({
  contract,
  request,
  ctx,
}: {
  readonly contract: KeyedCallContract<Request, Reply>;
  readonly request: Request;
  readonly ctx: CallContext;
}): IdempotentCall {
  const { principal, idempotencyKey: key } = ctx;
  return { principal, route: contract.name, key, bodyDigest: sha256Hex(canonicalJson(request)) };
}

/**
 * Runs `effect` once per key within 24 hours. A repeated call gets the reply of the first one. The transaction of the effect also stores
 * the key, so a second call waits until the first one has committed, and a failed call can be repeated. The same key with another
 * body is rejected (`details.code` = `idempotency_mismatch`).
 */
export async function idempotent<Reply>(
  trx: Transaction<DB>,
  service: OutboxService,
  call: IdempotentCall,
  effect: () => Promise<Reply>,
): Promise<Reply> {
  const { key, bodyDigest } = call;
  if (key === undefined) return await effect();
  const rowKey = rowKeyOf(call);
  const table = processedTable(service);
  if (!(await isFirst(trx, table, rowKey, bodyDigest))) {
    const row = await trx
      .selectFrom(table)
      .select(['digest', 'reply'])
      .where('key', '=', rowKey)
      .executeTakeFirstOrThrow();
    if (row.digest === bodyDigest) return row.reply as Reply;
    throw new CallError(
      'failed_precondition',
      'This idempotency key was used with another body. Use a new key.',
      {
        details: { code: 'idempotency_mismatch' },
      },
    );
  }
  const reply = await effect();
  await trx
    .updateTable(table)
    .set({ reply: sql`${jsonText(reply)}::jsonb` })
    .where('key', '=', rowKey)
    .execute();
  return reply;
}

/**
 * Stores the keys and replies of several calls with one statement. Returns false when a key is known or comes twice. Then roll the
 * transaction back, and use {@link idempotent} for each call.
 */
export async function storeReplies(
  trx: Transaction<DB>,
  service: OutboxService,
  answered: readonly { readonly call: IdempotentCall; readonly reply: unknown }[],
): Promise<boolean> {
  const rows = answered.flatMap(({ call, reply }) =>
    call.key === undefined ? [] : [{ key: rowKeyOf(call), digest: call.bodyDigest, reply }],
  );
  if (rows.length === 0) return true;
  const { numAffectedRows } = await sql`
    insert into ${sql.table(processedTable(service))} (key, kind, digest, reply, expires_at)
    select key, 'idempotency', digest, reply, now() + make_interval(hours => ${KEPT_HOURS})
    from jsonb_to_recordset(${jsonText(rows)}::jsonb) as given (key text, digest text, reply jsonb)
    on conflict (key) do nothing`.execute(trx);
  return Number(numAffectedRows) === rows.length;
}

function rowKeyOf({ principal, route, key }: IdempotentCall): string {
  const owner = principal === undefined ? 'nobody' : `${principal.kind}:${principal.id}`;
  return `idempotency:${sha256Hex(JSON.stringify([owner, route, key]))}`;
}

/** Stores the key, or replaces an expired one. Waits while another transaction stores the same key. */
async function isFirst(
  trx: Transaction<DB>,
  table: ReturnType<typeof processedTable>,
  key: string,
  digest: string,
): Promise<boolean> {
  const expiresAt = sql<Date>`now() + make_interval(hours => ${KEPT_HOURS})`;
  const stored = await trx
    .insertInto(table)
    .values({ key, kind: 'idempotency', digest, expires_at: expiresAt })
    .onConflict((conflict) =>
      conflict
        .column('key')
        .doUpdateSet({ digest, reply: null, at: sql<Date>`now()`, expires_at: expiresAt })
        .where(sql.ref(`${table}.expires_at`), '<=', sql`now()`),
    )
    .returning('key')
    .executeTakeFirst();
  return stored !== undefined;
}
