/** `sslmode` with the meaning that libpq gives it. The driver has no `allow`, no fallback, and takes `require` for `verify-full`. */
import { decodeFile } from '@whoosh/stdx';
import { readFileSync } from 'node:fs';
import { SSL_MODES } from '@whoosh/lifecycle/config';
import type pg from 'pg';

/** Undefined when the address has no mode of libpq. A Unix socket is never encrypted. */
export function sslMode(address: string): (typeof SSL_MODES)[number] | undefined {
  const { searchParams, hostname } = new URL(address);
  const mode = SSL_MODES.find((known) => known === searchParams.get('sslmode'));
  return mode && /^(?:\/|%2f)/i.test(searchParams.get('host') ?? hostname) ? 'disable' : mode;
}

/** Moves the TLS parameters from the address to `ssl`, because the driver would give priority to those in the address. */
export function sslConfig(
  address: string,
  choice: { readonly ca: string | undefined; readonly isEncrypted: boolean },
): Pick<pg.ClientConfig, 'connectionString' | 'ssl'> {
  const mode = sslMode(address);
  if (mode === undefined) return { connectionString: address };
  const url = new URL(address);
  const given = new URLSearchParams(url.searchParams);
  for (const name of ['ssl', 'sslmode', 'sslrootcert', 'sslcert', 'sslkey']) url.searchParams.delete(name);
  if (!choice.isEncrypted) return { connectionString: url.href, ssl: false };

  const read = (name: string) =>
    given.get(name) ? decodeFile(readFileSync(given.get(name) ?? '')) : undefined;
  const isSystem = given.get('sslrootcert') === 'system';
  const ca = isSystem ? undefined : (read('sslrootcert') ?? choice.ca);
  // A public authority signs for everybody, so its signature means nothing without the host name.
  const checksName = mode === 'verify-full' || isSystem;
  if (mode === 'verify-ca' && ca === undefined && !isSystem)
    throw new Error('sslmode verify-ca needs WHOOSH_DATABASE_SSL_CA_FILE, or sslrootcert in the address.');
  const ssl = {
    ca,
    cert: read('sslcert'),
    key: read('sslkey'),
    rejectUnauthorized: checksName || ca !== undefined,
    ...(!checksName && { checkServerIdentity: () => undefined }),
  };
  return { connectionString: url.href, ssl };
}
