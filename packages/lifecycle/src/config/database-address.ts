import { X509Certificate } from 'node:crypto';
import { isIPv6 } from 'node:net';
import * as z from 'zod';
import { Secret } from './secret.ts';

/** The oldest PostgreSQL that can run the migrations: they use `UNIQUE NULLS NOT DISTINCT`, which is new in 15. */
export const POSTGRES_MAJOR_MIN = 15;

/** The values of `sslmode` in libpq. */
export const SSL_MODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;

const HOST_NAME = /^[A-Za-z0-9_]([A-Za-z0-9._-]{0,252}[A-Za-z0-9_.])?$/;

/**
 * A host name, an IP address or the folder of a Unix socket. `URL` ignores an invalid host without an error, and the driver would then
 * connect to the local database. So this type rejects it first.
 */
export const databaseHost = () =>
  z
    .string()
    .refine(
      isDatabaseHost,
      'must be a host name, an IP address or the folder of a Unix socket, without a port (that is WHOOSH_DATABASE_PORT)',
    );

/** A complete address with its password. The driver would read an address without `postgres://` as a database name. */
export const databaseUrl = () =>
  z
    .string()
    .refine(isDatabaseUrl, 'must be postgres://user:password@host:port/database')
    .refine(hasKnownSslMode, `must have one of these as sslmode: ${SSL_MODES.join(', ')}`)
    .transform((value) => new Secret(value));

/** One or more certificates. Node would silently ignore any other text. */
export const certificates = () =>
  z.string().refine(isCertificate, 'must be a certificate in PEM form (for a path, add _FILE to the name)');

/** The address of the database. While its password changes there are two, and the server accepts one of them. */
export class DatabaseAddress extends Secret {
  /** The certificates that may sign the one of the server. */
  readonly ca: string | undefined;
  readonly #urls: readonly string[];
  #current = 0;

  constructor(urls: readonly string[], ca?: string) {
    super(urls[0] ?? '');
    this.ca = ca;
    this.#urls = urls;
  }

  /** The address for the next connection. */
  override reveal(): string {
    return this.#urls[this.#current] ?? '';
  }

  /** Chooses the other address when the server has rejected the password of this one. Returns false if there is only one. */
  reject(url: string): boolean {
    if (url === this.reveal()) this.#current = (this.#current + 1) % this.#urls.length;
    return this.#urls.length > 1;
  }
}

/** The host as it stands in a URL: an IPv6 address gets brackets. */
export function hostInUrl(host: string): string {
  return isIPv6(host) ? `[${host}]` : host;
}

function isDatabaseHost(host: string): boolean {
  return host.startsWith('/') || HOST_NAME.test(host) || isIPv6(withoutBrackets(host));
}

function isDatabaseUrl(text: string): boolean {
  if (!/^postgres(?:ql)?:\/\//.test(text) || !URL.canParse(text)) return false;
  const { hostname, searchParams } = new URL(text);
  return isDatabaseHost(searchParams.get('host') ?? hostname);
}

/** `no-verify` is the driver's own name for TLS without a check. */
function hasKnownSslMode(text: string): boolean {
  return [...SSL_MODES, 'no-verify'].includes(URL.parse(text)?.searchParams.get('sslmode') ?? 'disable');
}

function isCertificate(text: string): boolean {
  try {
    return new X509Certificate(text).raw.length > 0;
  } catch {
    return false;
  }
}

function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1');
}
