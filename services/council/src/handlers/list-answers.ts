import { type HandlerOf } from '@whoosh/bus';
import { type councils } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import * as councilStore from '../store/councils.ts';
import { answerView } from '../store/view.ts';

export function listAnswers({ db }: { readonly db: Connection }): HandlerOf<typeof councils.listAnswers> {
  return async (request) => ({
    items: (await councilStore.read(db, request.council_id)).answers.map(answerView),
  });
}
