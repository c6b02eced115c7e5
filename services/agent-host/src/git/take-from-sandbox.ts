/** Copies objects out of a checkout in a sandbox. The git of the host reads no file of the checkout, only a stream that it verifies. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createWriteStream, existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { settleAll } from '@whoosh/lifecycle';
import { type GitRunner } from '@whoosh/workspace/git';

const LFS_OBJECT = /^lfs\/objects\/([0-9a-f]{2})\/([0-9a-f]{2})\/(\1\2[0-9a-f]{60})$/;

export interface Taking {
  readonly git: GitRunner;
  readonly checkout: string;
  /** The folders of the host's repository, which gets the objects, and of those from which it borrows. */
  readonly repositories: readonly [own: string, ...borrowed: string[]];
  readonly commit: string;
  /** Commits whose history the host has. */
  readonly known: readonly string[];
}

export async function takeFromSandbox({ git, checkout, repositories, commit, known }: Taking): Promise<void> {
  const [own] = repositories;
  const gitFolder = join(checkout, '.git');
  const pack = new PassThrough();
  const input = [commit, ...known.map((id) => `^${id}`), ''].join('\n');
  const packing = ['pack-objects', '--quiet', '--revs', '--local', '--missing=allow-any', '--stdout'];
  await settleAll([
    git.once(packing, { checkout, cwd: checkout, env: { GIT_DIR: gitFolder }, input, output: pack }),
    git
      .once(['unpack-objects', '-q'], { cwd: own, env: { GIT_DIR: own }, input: pack })
      .finally(() => pack.unpipe().resume()),
  ]);
  for (const path of await git.isolation.files.glob(gitFolder, ['lfs/objects/*/*/*'])) {
    const id = LFS_OBJECT.exec(path)?.[3];
    if (id !== undefined && !repositories.some((folder) => existsSync(join(folder, path))))
      await takeLfsObject(join(gitFolder, path), join(own, path), id, git);
  }
}

/** A file with another content stays behind, and counts as missing. */
async function takeLfsObject(
  from: string,
  to: string,
  id: string,
  { isolation, signal }: GitRunner,
): Promise<void> {
  await mkdir(dirname(to), { recursive: true });
  const reader = isolation
    .sandboxOf(from)
    .spawn({ program: 'cat', args: [from], cwd: '/', env: {}, hasInput: false });
  const hash = createHash('sha256');
  reader.stdout.on('data', (chunk: Buffer) => hash.update(chunk));
  await Promise.all([
    pipeline(reader.stdout, createWriteStream(`${to}.new`), { signal }),
    once(reader, 'close'),
  ]);
  await (hash.digest('hex') === id ? rename(`${to}.new`, to) : rm(`${to}.new`));
}
