import { type tasks, work as contract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Transaction } from 'kysely';
import * as workStore from './work-store.ts';

/** What the composer needs to know of a result to decide whether a review follows. */
export async function reviewFacts(
  trx: Transaction<DB>,
  result: Pick<workStore.NewResult, 'taskId' | 'attempt' | 'head' | 'answers'>,
): Promise<Pick<tasks.RoundResult, 'head' | 'declines_finding'>> {
  const facts = result.head === null ? {} : { head: result.head };
  const declined = result.answers
    .filter(({ answer }) => answer === 'declined')
    .map(({ feedback }) => contract.findingIndex(feedback))
    .filter((index) => index >= 0);
  if (declined.length === 0) return facts;
  const review = (await workStore.results(trx, result)).findLast(
    ({ outcome }) => outcome === 'changes_requested',
  );
  // A request for changes without a blocking finding blocks as a whole.
  const hasBlocking = review?.findings.some(({ blocking }) => blocking);
  const isBlocking = declined.some((index) => hasBlocking === false || review?.findings[index]?.blocking);
  return isBlocking ? { ...facts, declines_finding: true } : facts;
}
