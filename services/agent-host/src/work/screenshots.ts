/** The images that the agent saves for the pull request. */
import { constants, type Dirent } from 'node:fs';
import { mkdir, open, readdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { proof } from '@whoosh/contracts';
import { RestError } from '@whoosh/deployed-agent';
import { deleteFolder } from '@whoosh/lifecycle';
import { pathList } from '../domain/path-list.ts';
import { type Round } from './round.ts';

/** Further entries of the folder are not even read. */
const TRIED_FILES_MAX = 3 * proof.SCREENSHOTS_MAX;

type Needs = Pick<Round, 'uploadScreenshot' | 'secrets' | 'signal'> & {
  readonly folder: Pick<Round['folder'], 'home' | 'screenshots'>;
};

/** The screenshots of an earlier round show an earlier commit. */
export async function clearScreenshots({ folder }: Pick<Needs, 'folder'>): Promise<void> {
  await deleteFolder(folder.screenshots);
  await mkdir(folder.screenshots, { recursive: true, mode: 0o700 });
}

/** Uploads them in the order of their names. The notices name each file that is left out. */
export async function uploadScreenshots(
  round: Needs,
): Promise<{ screenshots: proof.Screenshot[]; notices: string[] }> {
  const { home, screenshots: folder } = round.folder;
  const real = await realpath(folder).catch(() => undefined);
  if (real === undefined) return { screenshots: [], notices: [] };
  if (real !== folder.replace(home, await realpath(home)))
    return {
      screenshots: [],
      notices: ['The screenshots are left out, because their folder is a symbolic link.'],
    };
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const screenshots: proof.Screenshot[] = [];
  const leftOut = new Map<string, string[]>();
  for (const [index, entry] of entries
    .toSorted((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }))
    .entries()) {
    const isFull = screenshots.length >= proof.SCREENSHOTS_MAX || index >= TRIED_FILES_MAX;
    const result = isFull
      ? `A pull request shows at most ${proof.SCREENSHOTS_MAX}.`
      : await upload(round, entry);
    if (typeof result === 'string') leftOut.getOrInsert(result, []).push(entry.name);
    else if (!screenshots.some(({ id }) => id === result.id)) screenshots.push(result);
  }
  return {
    screenshots,
    notices: [...leftOut].map(([why, names]) => `Left out of the screenshots: ${pathList(names)}. ${why}`),
  };
}

/** Returns why the file is left out. */
async function upload(round: Needs, entry: Dirent): Promise<proof.Screenshot | string> {
  const { name } = entry;
  if (!entry.isFile()) return 'It is no regular file.';
  // A process of the agent can still replace the file.
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  await using file = await open(join(entry.parentPath, name), flags).catch(() => undefined);
  const stats = await file?.stat();
  if (file === undefined || !stats?.isFile()) return 'It cannot be read.';
  if (stats.size > proof.SCREENSHOT_BYTES_MAX)
    return `It is larger than ${proof.SCREENSHOT_BYTES_MAX / 1024 / 1024} MiB.`;
  const { buffer: content } = await file.read(Buffer.alloc(stats.size));
  if (round.secrets().some((secret) => content.includes(secret) || name.includes(secret)))
    return 'It contains a token of WHOOSH.';
  try {
    return { name, id: await round.uploadScreenshot(name, content) };
  } catch (cause) {
    if (round.signal.aborted || !(cause instanceof RestError)) throw cause;
    return cause.message;
  }
}
