/** Encrypts texts for the database with AES-256-GCM. */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { type Secret } from '@whoosh/lifecycle/config';

const ALGORITHM = 'aes-256-gcm';
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * Returns nonce, tag and the encrypted text.
 *
 * @param context where the text belongs. It opens only with the same context
 */
export function seal(text: string, key: Secret, context = ''): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(ALGORITHM, derive(key), nonce, { authTagLength: TAG_BYTES });
  cipher.setAAD(Buffer.from(context));
  const encrypted = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()]);
  return Buffer.concat([nonce, cipher.getAuthTag(), encrypted]);
}

/** Throws when the text was sealed with another key or context, or was changed. */
export function unseal(sealed: Buffer, key: Secret, context = ''): string {
  const nonce = sealed.subarray(0, NONCE_BYTES);
  const decipher = createDecipheriv(ALGORITHM, derive(key), nonce, { authTagLength: TAG_BYTES });
  decipher.setAAD(Buffer.from(context));
  decipher.setAuthTag(sealed.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
  const encrypted = sealed.subarray(NONCE_BYTES + TAG_BYTES);
  return Buffer.concat([decipher.update(encrypted), decipher.final()]).toString('utf8');
}

/** Tries the former keys too, and throws the error of the current key when none fits. */
export function unsealWithAny(
  sealed: Buffer,
  key: Secret,
  formerKeys: readonly Secret[],
  context = '',
): { readonly text: string; readonly isCurrent: boolean } {
  try {
    return { text: unseal(sealed, key, context), isCurrent: true };
  } catch (cause) {
    for (const former of formerKeys) {
      try {
        return { text: unseal(sealed, former, context), isCurrent: false };
      } catch {
        // The next key may fit.
      }
    }
    throw cause;
  }
}

function derive(key: Secret): Buffer {
  return Buffer.from(hkdfSync('sha256', key.reveal(), '', 'whoosh gitea connection', KEY_BYTES));
}
