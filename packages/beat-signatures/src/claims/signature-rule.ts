import { VOUCHED_KEY } from '@whoosh/contracts';
import { isOwner, KEY_HEADER, SIGNATURE_HEADER, type SignaturePolicy } from '../signature.ts';
import { readVouchedKeyName } from '../voucher.ts';
import { KeyRing } from './key-ring.ts';
import { type VouchedKey } from './vouched-keys.ts';

export const SIGNATURE_BYTES = 64;

/** Base64 of 64 bytes, with or without padding. */
const SIGNATURE_TEXT = /^[A-Za-z0-9+/_-]{86}(?:==)?$/;

export interface SignatureSettings {
  readonly keys: KeyRing;
  /** Rejects unsigned messages. Otherwise only wrong signatures are rejected. */
  readonly isRequired: boolean;
}

/** Converts the policy of the SDK. Without a policy, signatures are not verified. */
export function claimSignatures(policy: SignaturePolicy | undefined): SignatureSettings | undefined {
  return policy && { keys: new KeyRing(policy.keys), isRequired: policy.required };
}

/** The headers of a message. */
export interface HeaderSource {
  get(name: string): string;
}

/** The claimed sender of a message, and the time of the message. */
export interface MessageSender {
  /** An agent_id or `@rotation`. */
  readonly owner: string;
  /**
   * Unix milliseconds. Readers of a stream use the time at which the broker stored the message, so that all
   * readings agree.
   */
  readonly atMs: number;
}

/** What a verifier must check: whether this signature was made with this key, listed or with a voucher. */
export type SignatureQuestion = { readonly signature: Uint8Array } & (
  | { readonly keyIndex: number }
  | { readonly vouched: VouchedKey }
);

/** `unsigned` and `signature` are reasons to reject the message. `none` needs no verification. */
export type SignatureAsked = SignatureQuestion | 'none' | 'unsigned' | 'signature';

/**
 * Decides by the headers what must be verified. The result depends only on the headers, the sender, the time
 * and the keys, so all programs with the same keys agree.
 */
export function askSignature(
  { keys, isRequired }: SignatureSettings,
  { owner, atMs }: MessageSender,
  headers: HeaderSource | undefined,
): SignatureAsked {
  const text = headers?.get(SIGNATURE_HEADER) ?? '';
  if (text === '') return isRequired ? 'unsigned' : 'none';
  if (!SIGNATURE_TEXT.test(text)) return 'signature';
  const name = headers?.get(KEY_HEADER) ?? '';
  const signature = Buffer.from(text, 'base64');
  const key = keys.find(name);
  if (key !== undefined)
    return isOwner(key, owner) && atMs < key.untilMs ? { keyIndex: key.index, signature } : 'signature';
  if (!VOUCHED_KEY.test(name)) return 'signature';
  // Only agents can have vouchers, not owners that begin with @.
  const { untilMs } = readVouchedKeyName(name);
  if (untilMs !== undefined && atMs >= untilMs) return 'signature';
  const vouchers = keys.vouchersOf(owner, atMs);
  return vouchers.length === 0
    ? 'signature'
    : { vouched: { credential: name, agent: owner, vouchers }, signature };
}
