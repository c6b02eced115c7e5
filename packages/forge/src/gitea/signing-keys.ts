import * as z from 'zod';
import { type git } from '@whoosh/contracts';
import { Text } from './documents.ts';
import { type Api } from './http/api.ts';
import { recover } from './http/errors.ts';

const SshKey = z.object({ fingerprint: Text }).transform(({ fingerprint }) => fingerprint);
const PgpKey = z.object({ key_id: Text }).transform(({ key_id: id }) => id.padStart(16, '0'));

export async function hasSigningKey(api: Api, { format, id }: git.SigningKey): Promise<boolean | undefined> {
  const keys = format === 'ssh' ? api.list('/user/keys', SshKey) : api.list('/user/gpg_keys', PgpKey);
  return (await keys.catch(recover(undefined, 'forbidden', 'not_found')))?.includes(id);
}
