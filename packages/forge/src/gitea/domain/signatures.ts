import { createHmac, timingSafeEqual } from 'node:crypto';

export function signatureOf(secret: string, payload: Uint8Array): string {
  return createHmac('sha256', secret).update(payload).digest('hex');
}

/** A webhook without a secret sends an empty signature, which is rejected too. */
export function isSignedWith(secret: string, payload: Uint8Array, signature: string): boolean {
  if (!/^[0-9a-f]{64}$/i.test(signature)) return false;
  return timingSafeEqual(Buffer.from(signatureOf(secret, payload), 'hex'), Buffer.from(signature, 'hex'));
}
