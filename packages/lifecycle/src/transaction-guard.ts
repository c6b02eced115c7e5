import { AsyncLocalStorage } from 'node:async_hooks';

/** Follows a transaction through all code that it awaits. */
const current = new AsyncLocalStorage<{ isOpen: boolean }>();

/** Runs the work of a database transaction, so that {@link assertNoTransaction} finds requests in it. */
export async function guardTransaction<T>(work: () => Promise<T>): Promise<T> {
  const transaction = { isOpen: true };
  try {
    return await current.run(transaction, work);
  } finally {
    transaction.isOpen = false;
  }
}

/**
 * Call it before a request to another system. Throws inside a transaction: while the other system does not respond, the transaction
 * keeps its rows locked, and PostgreSQL ends it after 60 s. Make the request first, then open the transaction.
 */
export function assertNoTransaction(request: string): void {
  if (current.getStore()?.isOpen === true)
    throw new TypeError(`${request} must not be sent inside a database transaction`);
}
