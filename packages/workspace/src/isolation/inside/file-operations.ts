/** What the verifier does with the files of a checkout or a home folder. With a sandbox, this code runs inside. All values fit into JSON, or are bytes. */
import { constants, type Dirent, type Stats } from 'node:fs';
import * as fs from 'node:fs/promises';

export type FileKind = 'file' | 'folder' | 'link' | 'other';

export interface FileStatus extends Pick<Stats, 'mode' | 'size' | 'mtimeMs' | 'atimeMs'> {
  readonly kind: FileKind;
  /** Changes when the file is written or replaced. */
  readonly version: string;
}

export const FILE_BYTES_MAX = 64 * 1024 * 1024;
const SCRIPT_BYTES_MAX = 64 * 1024;

export const FILE_OPERATIONS = {
  read: (path: string, bytesMax: number = FILE_BYTES_MAX): Promise<Buffer> => readRegular(path, bytesMax, 0),
  /** The same, but it rejects a link. */
  readOwn: (path: string, bytesMax: number): Promise<Buffer> =>
    readRegular(path, bytesMax, constants.O_NOFOLLOW),
  /** The text of an executable file, or an empty one when it is large. The settings of `checkout` can name any path. */
  async readProgram(_checkout: string, path: string): Promise<string | undefined> {
    const stats = await fs.stat(path).catch(() => undefined);
    if (stats?.isFile() !== true || (stats.mode & 0o100) === 0) return undefined;
    return stats.size > SCRIPT_BYTES_MAX ? '' : await fs.readFile(path, 'utf8');
  },
  /** Creates the missing folders above it. `flag` as in `node:fs`. */
  async write(
    path: string,
    content: string | Uint8Array,
    options?: { mode?: number; flag?: 'a' | 'wx' },
  ): Promise<void> {
    await fs.mkdir(path.slice(0, path.lastIndexOf('/')), { recursive: true });
    await fs.writeFile(path, content, options);
  },
  /** Keeps the time of the last change. Does nothing when the file is missing. */
  async copy(path: string, copy: string): Promise<void> {
    const stats = await fs.stat(path).catch(() => undefined);
    if (stats?.isFile() !== true) return;
    await fs.copyFile(path, copy);
    await fs.utimes(copy, stats.atime, stats.mtime);
  },
  /** Does not follow a link. Returns undefined for a missing file. Pass `bytes` for a path that is not UTF-8. */
  status: (path: string, bytes?: Uint8Array): Promise<FileStatus | undefined> =>
    fs.lstat(bytes ? Buffer.from(bytes) : path).then(statusOf, () => undefined),
  /** Empty when the folder is missing. */
  async list(folder: string): Promise<{ name: string; kind: FileKind }[]> {
    const entries = await fs.readdir(folder, { withFileTypes: true }).catch(() => []);
    return entries.map((entry) => ({ name: entry.name, kind: kindOf(entry) }));
  },
  glob: (cwd: string, patterns: readonly string[], exclude: readonly string[] = []): Promise<string[]> =>
    Array.fromAsync(fs.glob(patterns, { cwd, exclude })),
  /** Undefined when it is missing, or a broken link. */
  realPath: (path: string): Promise<string | undefined> => fs.realpath(path).catch(() => undefined),
  readLink: (path: string): Promise<string> => fs.readlink(path),
  link: (path: string, target: string): Promise<void> => fs.symlink(target, path),
  makeFolder: async (path: string): Promise<void> =>
    void (await fs.mkdir(path, { recursive: true, mode: 0o700 })),
  remove: (path: string): Promise<void> => fs.rm(path, { recursive: true, force: true }),
  move: (path: string, to: string): Promise<void> => fs.rename(path, to),
  setMode: (path: string, mode: number): Promise<void> => fs.chmod(path, mode),
  setTime: (path: string, ms: number): Promise<void> => fs.lutimes(path, ms / 1_000, ms / 1_000),
};
export type FileOperations = typeof FILE_OPERATIONS;

/** Rejects for anything but a regular file within the limit: a pipe would never end. */
async function readRegular(path: string, bytesMax: number, flags: number): Promise<Buffer> {
  await using file = await fs.open(path, constants.O_RDONLY | constants.O_NONBLOCK | flags);
  const stats = await file.stat();
  if (!stats.isFile() || stats.size > bytesMax)
    throw new Error(`${path} is no regular file of at most ${bytesMax} bytes.`);
  return await file.readFile();
}

function statusOf(stats: Stats): FileStatus {
  const { mode, size, mtimeMs, atimeMs, ino, ctimeMs } = stats;
  return { kind: kindOf(stats), mode, size, mtimeMs, atimeMs, version: `${ino} ${ctimeMs}` };
}

function kindOf(entry: Stats | Dirent): FileKind {
  if (entry.isSymbolicLink()) return 'link';
  return entry.isFile() ? 'file' : entry.isDirectory() ? 'folder' : 'other';
}
