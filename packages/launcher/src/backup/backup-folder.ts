/** The folder of a backup. It gets its name when it is complete, so an interrupted backup never looks like a finished one. */
import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { lstat, mkdir, open, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { PassThrough, Transform, type Writable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import { writePrivateFile } from '@whoosh/servers/files';
import { flagOrVariable } from '@whoosh/servers/messages';
import { type BackupFile, type Manifest, MANIFEST_FILE } from './manifest.ts';

export class NewBackupFolder implements AsyncDisposable {
  readonly #path: string;
  readonly #unfinished: string;
  readonly #files: Record<string, BackupFile> = {};

  private constructor(path: string) {
    this.#path = path;
    this.#unfinished = join(dirname(path), `.unfinished-${basename(path)}`);
  }

  static async create(path: string): Promise<NewBackupFolder> {
    const folder = new NewBackupFolder(path);
    if (await exists(path))
      throw new Error(
        `${path} exists already. Choose another name with ${flagOrVariable('--to', 'TO=folder')}.`,
      );
    await mkdir(dirname(path), { recursive: true });
    await rm(folder.#unfinished, { recursive: true, force: true });
    await mkdir(folder.#unfinished, { mode: 0o700 });
    return folder;
  }

  get files(): Readonly<Record<string, BackupFile>> {
    return this.#files;
  }

  /** Writes one file. `fill` gets the stream for its content and need not end it. */
  async write(name: string, fill: (content: Writable) => Promise<unknown>): Promise<void> {
    const hash = createHash('sha256');
    let bytes = 0;
    const content = new PassThrough();
    const count = new Transform({
      transform(chunk: Buffer, _encoding, done) {
        hash.update(chunk);
        bytes += chunk.length;
        done(null, chunk);
      },
    });
    const file = createWriteStream(join(this.#unfinished, name), { mode: 0o600, flush: true });
    const written = pipeline(content, count, file);
    try {
      const filled = fill(content);
      // A full disk ends `written`, and `fill` would wait for ever.
      await Promise.race([filled, written]);
      // A program can end its output first, and report its failure later.
      await filled;
      content.end();
      await written;
    } catch (cause) {
      content.destroy();
      await written.catch(() => undefined);
      throw spaceError(cause, this.#unfinished);
    }
    this.#files[name] = { bytes, sha256: hash.digest('hex') };
  }

  /** Writes the manifest and gives the folder its name. */
  async complete(manifest: Manifest): Promise<void> {
    try {
      await writePrivateFile(
        join(this.#unfinished, MANIFEST_FILE),
        `${JSON.stringify(manifest, undefined, 2)}\n`,
      );
      await flush(join(this.#unfinished, MANIFEST_FILE));
      await flush(this.#unfinished);
      await rename(this.#unfinished, this.#path);
      await flush(dirname(this.#path));
    } catch (cause) {
      throw spaceError(cause, this.#unfinished);
    }
  }

  /** Deletes what an interrupted backup has written. */
  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.#unfinished, { recursive: true, force: true });
  }
}

/** Throws when a file is missing or has changed since the backup. */
export async function checkFiles(path: string, files: Readonly<Record<string, BackupFile>>): Promise<void> {
  for (const [name, { sha256 }] of Object.entries(files)) {
    const hash = createHash('sha256');
    const content = createReadStream(join(path, name));
    content.on('data', (chunk) => hash.update(chunk));
    await finished(content).catch((cause: unknown) => {
      throw new Error(`${name} of this backup cannot be read`, { cause });
    });
    if (hash.digest('hex') !== sha256)
      throw new Error(`${name} of this backup is damaged. Use another backup.`);
  }
}

async function flush(path: string): Promise<void> {
  const handle = await open(path);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function exists(path: string): Promise<boolean> {
  return await lstat(path).then(
    () => true,
    () => false,
  );
}

function spaceError(cause: unknown, path: string): unknown {
  const code = (cause as NodeJS.ErrnoException).code;
  if (code !== 'ENOSPC' && code !== 'EDQUOT') return cause;
  const place = dirname(path);
  return new Error(
    `There is no space left for the backup in ${place}. Choose another place with ${flagOrVariable('--to', 'TO=folder')}`,
    {
      cause,
    },
  );
}
