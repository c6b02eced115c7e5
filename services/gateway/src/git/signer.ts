/** Signs commits with the operator's key. The libraries load only when there is one. */
import { createHash } from 'node:crypto';
import { ConfigError } from '@whoosh/lifecycle/config';
import { type git } from '@whoosh/contracts';

export interface Signer {
  readonly key: git.SigningKey;
  /** Returns the armored signature, for the header `gpgsig`. */
  sign(commit: Buffer): Promise<string>;
}

const PASSPHRASE = 'has a passphrase. Give WHOOSH a key without one';

/** Throws a `ConfigError` unless the key can sign now. */
export async function openSigner(given: string): Promise<Signer> {
  const text = `${given.replaceAll('\r\n', '\n').trim()}\n`;
  let problem =
    'must be the content of a private key of OpenSSH, or the output of `gpg --armor --export-secret-keys` (for a path, add _FILE to the name)';
  if (/^-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----\n/.test(text)) {
    try {
      const signer = await (text.startsWith('-----BEGIN PGP') ? openPgp(text) : openSsh(text));
      if (typeof signer === 'string') problem = signer;
      else return await signer.sign(Buffer.from('test')).then(() => signer);
    } catch {
      // The message of a library can quote the key.
      problem =
        'cannot sign: it is damaged, expired, revoked, or of an unsupported type. `ssh-keygen -t ed25519` makes one that works';
    }
  }
  throw new ConfigError([`WHOOSH_GIT_SIGNING_KEY: ${problem}`]);
}

async function openPgp(armoredKey: string): Promise<Signer | string> {
  const openpgp = await import('openpgp');
  const key = await openpgp.readPrivateKey({ armoredKey });
  if (!key.isDecrypted()) return PASSPHRASE;
  return {
    key: { format: 'openpgp', id: key.getKeyID().toHex().toUpperCase() },
    async sign(commit) {
      const message = await openpgp.createMessage({ binary: new Uint8Array(commit) });
      return (await openpgp.sign({ message, signingKeys: key, detached: true })) as string;
    },
  };
}

/** The format is that of PROTOCOL.sshsig in OpenSSH. */
async function openSsh(text: string): Promise<Signer | string> {
  const { default: sshpk } = await import('sshpk');
  let key: ReturnType<typeof sshpk.parsePrivateKey>;
  try {
    key = sshpk.parsePrivateKey(text);
  } catch (error) {
    if (error instanceof sshpk.KeyEncryptedError) return PASSPHRASE;
    throw error;
  }
  if (key.type === 'dsa') return 'is a DSA key, which git does not accept. Use Ed25519, ECDSA or RSA';
  const magic = Buffer.from('SSHSIG');
  const scope = ['git', '', 'sha512'].map((each) => field(Buffer.from(each)));
  return {
    key: { format: 'ssh', id: key.fingerprint('sha256').toString() },
    sign(commit) {
      const signing = key.createSign(key.type === 'ecdsa' ? key.toPublic().defaultHashAlgorithm() : 'sha512');
      signing.update(Buffer.concat([magic, ...scope, field(createHash('sha512').update(commit).digest())]));
      const made = signing.sign().toBuffer('ssh');
      // The library guesses the curve from the length of the signature, which is sometimes wrong.
      const named = [field(Buffer.from(`ecdsa-sha2-${key.curve}`)), made.subarray(4 + made.readUInt32BE())];
      const signature = key.type === 'ecdsa' ? Buffer.concat(named) : made;
      const publicKey = key.toPublic().toBuffer('rfc4253');
      const blob = Buffer.concat([magic, uint32(1), field(publicKey), ...scope, field(signature)]);
      const lines = blob.toString('base64').replaceAll(/.{1,70}/g, '$&\n');
      return Promise.resolve(`-----BEGIN SSH SIGNATURE-----\n${lines}-----END SSH SIGNATURE-----\n`);
    },
  };
}

function field(bytes: Buffer): Buffer {
  return Buffer.concat([uint32(bytes.length), bytes]);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
