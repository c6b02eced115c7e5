import { CallError, type KeyedCallContract } from '@whoosh/contracts';
import { type CallContext } from '@whoosh/bus';
import { type DB } from '@whoosh/db';
import { idempotentCall } from '@whoosh/outbox';
import { type Transaction } from 'kysely';
import { type Council } from '../domain/council.ts';
import { type CouncilInput } from '../domain/input.ts';
import { type Parts } from '../parts.ts';

interface CouncilChange {
  readonly councilId: string;
  readonly input: CouncilInput;
  /** Adds to the input what must be read in the same transaction. */
  readonly complete?: (trx: Transaction<DB>) => Promise<CouncilInput>;
}

/** Gives the input of a call to one council, and stores the reply with the idempotency key of the call. */
export async function applyCall<Request, Reply>(
  { writer, councilType }: Parts,
  call: { contract: KeyedCallContract<Request, Reply>; request: Request; ctx: CallContext },
  { councilId, input, complete }: CouncilChange,
  toReply: (council: Council) => Reply,
): Promise<Reply> {
  const actor = { by: input.by, causationId: call.ctx.requestId };
  return await writer.transaction(
    async (unit) => {
      const completed = (await complete?.(unit.trx)) ?? input;
      const council = await unit.change(councilType, councilId, () => completed, actor);
      if (council === undefined) throw new CallError('not_found', `There is no council ${councilId}.`);
      return toReply(council);
    },
    { call: idempotentCall(call) },
  );
}
