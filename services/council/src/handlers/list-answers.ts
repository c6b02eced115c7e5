import { type councils, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { type CouncilStore } from '../store/councils.ts';
import { answerView } from '../store/view.ts';

export function listAnswers({ db, store }: { readonly db: Kysely<DB>; readonly store: CouncilStore }) {
  return async (
    request: RequestOf<typeof councils.listAnswers>,
  ): Promise<ReplyOf<typeof councils.listAnswers>> => ({
    items: (await store.read(db, request.council_id)).answers.map(answerView),
  });
}
