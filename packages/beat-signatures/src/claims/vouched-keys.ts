import { createPublicKey, type KeyObject, verify } from 'node:crypto';
import { voucherText } from '@whoosh/contracts';
import { BoundedMap } from '@whoosh/stdx';
import { SPKI_PREFIX } from '../key-file.ts';
import { readVouchedKeyName } from '../voucher.ts';

/** Number of cached keys. The oldest one is removed first. */
const REMEMBERED_MAX = 10_000;

/** A key with a voucher from the header of a claim. */
export interface VouchedKey {
  /** The header's value: Base64 of the key and its voucher. */
  readonly credential: string;
  readonly agent: string;
  /** Indices of the listed keys that can have signed the voucher. */
  readonly vouchers: readonly number[];
}

interface Remembered {
  readonly key: KeyObject;
  readonly voucher: number;
}

/** Verifies vouchers and caches their keys, so that each claim costs only one verification. */
export class VouchedKeys {
  readonly #clusterId: string;
  readonly #listed: readonly KeyObject[];
  readonly #remembered: BoundedMap<string, Remembered>;

  constructor(clusterId: string, listed: readonly KeyObject[], rememberedMax = REMEMBERED_MAX) {
    this.#clusterId = clusterId;
    this.#listed = listed;
    this.#remembered = new BoundedMap(rememberedMax);
  }

  get remembered(): number {
    return this.#remembered.size;
  }

  /** Returns undefined if none of the allowed keys signed the voucher. */
  find(vouched: VouchedKey): KeyObject | undefined {
    const name = `${vouched.agent} ${vouched.credential}`;
    const known = this.#remembered.get(name);
    // The key that signed the voucher can have expired since.
    if (known !== undefined && vouched.vouchers.includes(known.voucher)) return known.key;
    const verified = this.#verified(vouched);
    if (verified === undefined) return undefined;
    this.#remembered.set(name, verified);
    return verified.key;
  }

  #verified({ credential, agent, vouchers }: VouchedKey): Remembered | undefined {
    const { publicKey: raw, signature, untilMs } = readVouchedKeyName(credential);
    const publicKey = raw.toString('base64');
    const text = voucherText({ cluster: this.#clusterId, agent, publicKey, untilMs });
    const voucher = vouchers.find((place) => {
      const listed = this.#listed[place];
      return listed !== undefined && verify(null, Buffer.from(text), listed, signature);
    });
    if (voucher === undefined) return undefined;
    const spki = Buffer.concat([SPKI_PREFIX, raw]);
    return { key: createPublicKey({ key: spki, format: 'der', type: 'spki' }), voucher };
  }
}
