import { createHmac, hash, timingSafeEqual } from 'node:crypto';
import { CallError, HEADERS, Principal } from '@whoosh/contracts';

/** Masked when printed; a `Secret` of `@whoosh/lifecycle/config`. */
export interface Revealed {
  reveal(): string;
}

/** Machines whose clocks differ by more than this cannot call each other. It also limits how long a recorded call can be repeated. */
const CLOCK_DIFFERENCE_MAX_MS = 300_000;

export interface SignedCall {
  readonly subject: string;
  readonly body: string;
}

/** The headers that name the caller, with a signature that covers subject, body and time. Without a secret there is no signature. */
export function identityHeaders(
  principal: Principal | undefined,
  call: SignedCall,
  [secret]: readonly Revealed[],
): Record<string, string | undefined> {
  if (principal === undefined) return {};
  const text = JSON.stringify(principal);
  const time = String(Date.now());
  const signature = secret && `${time}.${signatureOf(text, call, time, secret)}`;
  return { [HEADERS.principal]: text, [HEADERS.principalSignature]: signature };
}

/**
 * Reads the caller's identity. With secrets, throws `unauthenticated` unless a service that knows one of them has signed it, and
 * `unavailable` when the signature has another time.
 */
export function identityOf(
  headers: Readonly<Record<string, string>>,
  call: SignedCall,
  secrets: readonly Revealed[],
): Principal | undefined {
  const text = headers[HEADERS.principal];
  if (text === undefined) return undefined;
  if (secrets.length > 0) verify(text, headers[HEADERS.principalSignature] ?? '', call, secrets);
  try {
    return Principal.parse(JSON.parse(text));
  } catch (cause) {
    throw new CallError('invalid_argument', `The header ${HEADERS.principal} is not a valid principal.`, {
      cause,
    });
  }
}

function verify(principal: string, header: string, call: SignedCall, secrets: readonly Revealed[]): void {
  const [time = '', signature = ''] = header.split('.');
  const given = Buffer.from(signature);
  const isSignedWith = (secret: Revealed): boolean => {
    const expected = Buffer.from(signatureOf(principal, call, time, secret));
    return given.length === expected.length && timingSafeEqual(given, expected);
  };
  if (!secrets.some(isSignedWith)) {
    throw new CallError(
      'unauthenticated',
      'The identity of this call has no valid signature. All services need the same WHOOSH_CALL_SECRET.',
    );
  }
  const differenceMs = Math.abs(Date.now() - Number(time));
  // The caller is known. So it may repeat the call, and succeeds when the clocks are right again.
  if (!(differenceMs <= CLOCK_DIFFERENCE_MAX_MS)) {
    throw new CallError(
      'unavailable',
      `The clocks of the calling and the called service differ by ${minutes(differenceMs)} minutes, and at most ${minutes(CLOCK_DIFFERENCE_MAX_MS)} are allowed. Synchronise the clocks of all machines, for example with NTP.`,
    );
  }
}

function minutes(ms: number): number {
  return Math.ceil(ms / 60_000);
}

function signatureOf(
  principal: string,
  { subject, body }: SignedCall,
  time: string,
  secret: Revealed,
): string {
  const digest = hash('sha256', body);
  return createHmac('sha256', secret.reveal())
    .update([subject, time, principal, digest].join('\n'))
    .digest('base64url');
}
