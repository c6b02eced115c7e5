import { createHash, randomUUID } from 'node:crypto';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deflateSync } from 'node:zlib';

/** As `git hash-object -t commit -w`, without a process. Returns the id. */
export async function writeCommitObject(repository: string, text: string): Promise<string> {
  const object = Buffer.from(`commit ${Buffer.byteLength(text)}\0${text}`);
  const id = createHash('sha1').update(object).digest('hex');
  const folder = join(repository, 'objects', id.slice(0, 2));
  // Git removes a file with this prefix that a crash has left.
  const unfinished = join(folder, `tmp_obj_${randomUUID()}`);
  await mkdir(folder, { recursive: true });
  await writeFile(unfinished, deflateSync(object), { mode: 0o444 });
  await rename(unfinished, join(folder, id.slice(2)));
  return id;
}
