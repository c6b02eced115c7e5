import { type Address, connectClient } from '@whoosh/db';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { scramVerifier } from './scram-verifier.ts';

const CONNECT_TIMEOUT_MS = 15_000;

/**
 * Gives the user of the database its new password. Does nothing when the server accepts the new one, or when there is no former one.
 * Meanwhile the services know both passwords, so none of them loses the database.
 */
export async function changePassword(address: Address, log: Log): Promise<void> {
  const wanted = address.reveal();
  const client = await connectClient(address, {
    application_name: 'setup',
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
  });
  try {
    const accepted = address.reveal();
    if (accepted === wanted) return;
    const password = decodeURIComponent(new URL(wanted).password);
    await client.query(`alter role current_user password '${scramVerifier(password)}'`);
    address.reject?.(accepted);
    log.info('password of the database changed');
  } finally {
    await client.end();
  }
}
