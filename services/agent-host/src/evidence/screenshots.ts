/** The images that the agent saves for the pull request. */
import { join } from 'node:path';
import { proof } from '@whoosh/contracts';
import { RestError } from '@whoosh/deployed-agent';
import { pathList } from '@whoosh/stdx';
import { type Round } from '../round/round.ts';

/** Further entries of the folder are not even read. */
const TRIED_FILES_MAX = 3 * proof.SCREENSHOTS_MAX;

type Needs = Pick<Round, 'uploadScreenshot' | 'secrets' | 'isolation' | 'signal'> & {
  readonly folder: Pick<Round['folder'], 'home' | 'screenshots'>;
};

/** The screenshots of an earlier round show an earlier commit. */
export async function clearScreenshots(round: Needs): Promise<void> {
  await round.isolation.files.remove(round.folder.screenshots);
  await round.isolation.files.makeFolder(round.folder.screenshots);
}

/** Uploads them in the order of their names. The notices name each file that is left out. */
export async function uploadScreenshots(
  round: Needs,
): Promise<{ screenshots: proof.Screenshot[]; notices: string[] }> {
  const { home, screenshots: folder } = round.folder;
  const real = await round.isolation.files.realPath(folder);
  if (real === undefined) return { screenshots: [], notices: [] };
  if (real !== folder.replace(home, (await round.isolation.files.realPath(home)) ?? home))
    return {
      screenshots: [],
      notices: ['The screenshots are left out, because their folder is a symbolic link.'],
    };
  const entries = await round.isolation.files.list(folder);
  const screenshots: proof.Screenshot[] = [];
  const leftOut = new Map<string, string[]>();
  for (const [index, entry] of entries
    .toSorted((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }))
    .entries()) {
    const isFull = screenshots.length >= proof.SCREENSHOTS_MAX || index >= TRIED_FILES_MAX;
    const result = isFull
      ? `A pull request shows at most ${proof.SCREENSHOTS_MAX}.`
      : await upload(round, entry.name);
    if (typeof result === 'string') leftOut.getOrInsert(result, []).push(entry.name);
    else if (!screenshots.some(({ id }) => id === result.id)) screenshots.push(result);
  }
  return {
    screenshots,
    notices: [...leftOut].map(([why, names]) => `Left out of the screenshots: ${pathList(names)}. ${why}`),
  };
}

/** Returns why the file is left out. */
async function upload(round: Needs, name: string): Promise<proof.Screenshot | string> {
  const path = join(round.folder.screenshots, name);
  const stats = await round.isolation.files.status(path);
  if (stats?.kind !== 'file') return 'It is no regular file.';
  if (stats.size > proof.SCREENSHOT_BYTES_MAX)
    return `It is larger than ${proof.SCREENSHOT_BYTES_MAX / 1024 / 1024} MiB.`;
  const content = await round.isolation.files
    .readOwn(path, proof.SCREENSHOT_BYTES_MAX)
    .catch(() => undefined);
  if (content === undefined) return 'It cannot be read.';
  if (round.secrets().some((secret) => content.includes(secret) || name.includes(secret)))
    return 'It contains a token of WHOOSH.';
  try {
    return { name, id: await round.uploadScreenshot(name, content) };
  } catch (cause) {
    if (round.signal.aborted || !(cause instanceof RestError)) throw cause;
    return cause.message;
  }
}
