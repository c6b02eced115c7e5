import { setTimeout as wait } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { assertNoTransaction, guardTransaction } from './transaction-guard.ts';

const send = async (): Promise<string> => {
  await wait(1);
  assertNoTransaction('GET /version');
  return 'sent';
};

test('finds a request inside a transaction, at any depth', async () => {
  await expect(guardTransaction(async () => [await send()])).rejects.toThrow(
    'GET /version must not be sent inside a database transaction',
  );
});

test('allows requests before, after and beside a transaction', async () => {
  let afterwards: Promise<string> | undefined;
  const beside = send();
  await guardTransaction(async () => {
    // Work that a transaction starts and does not await may go on after its end.
    afterwards = wait(20).then(send);
    await wait(5);
  });
  expect(await Promise.all([beside, afterwards, send()])).toEqual(['sent', 'sent', 'sent']);
});
