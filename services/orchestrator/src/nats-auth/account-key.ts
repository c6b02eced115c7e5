import { createPrivateKey, type KeyObject, sign } from 'node:crypto';
import { nkeys } from '@nats-io/nats-core';
import { type Secret } from '@whoosh/lifecycle/config';

const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
/** The seed has two bytes that name its type, then the key, then a checksum. */
const KEY_BYTES = [2, 34] as const;
/** What PKCS #8 puts before the 32 bytes of an Ed25519 key. */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/** Whether a text is the seed of an account, as `nk -gen account` prints it. */
export function isAccountSeed(text: string): boolean {
  try {
    return nkeys.fromSeed(Buffer.from(text)).getPublicKey().startsWith('A');
  } catch {
    return false;
  }
}

/** The key that nats-server trusts for permissions (`auth_callout.issuer`). */
export class AccountKey {
  readonly publicKey: string;
  readonly #key: KeyObject;

  constructor(seed: Secret) {
    const text = seed.reveal();
    this.publicKey = nkeys.fromSeed(Buffer.from(text)).getPublicKey();
    const der = Buffer.concat([PKCS8_PREFIX, fromBase32(text).subarray(...KEY_BYTES)]);
    this.#key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  }

  /** A JWT in the form that NATS expects. `@nats-io/jwt` needs 100 ms of processor time for it, node:crypto less than one. */
  sign(claims: object): string {
    const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
    const text = `${part({ typ: 'JWT', alg: 'ed25519-nkey' })}.${part(claims)}`;
    return `${text}.${sign(null, Buffer.from(text), this.#key).toString('base64url')}`;
  }
}

function fromBase32(text: string): Buffer {
  const bits = Array.from(text, (letter) => BASE32.indexOf(letter).toString(2).padStart(5, '0')).join('');
  return Buffer.from((bits.match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2)));
}
