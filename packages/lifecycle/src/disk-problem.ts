import { statfs } from 'node:fs/promises';

const MIB = 1024 * 1024;
/** PostgreSQL writes its log in files of 16 MiB, and a checkout needs room too. */
const FREE_MIB_MIN = 200;

/** Names the first of these folders whose disk is nearly full, and the remedy. A folder that does not exist has no problem. */
export async function diskProblem(folders: readonly string[]): Promise<string | undefined> {
  for (const folder of folders) {
    const disk = await statfs(folder).catch(() => undefined);
    // Some file systems report no size.
    if (disk === undefined || disk.blocks === 0) continue;
    const freeMib = Math.floor((disk.bavail * disk.bsize) / MIB);
    if (freeMib < FREE_MIB_MIN)
      return `The disk of ${folder} is ${freeMib === 0 ? 'full' : `nearly full: ${freeMib} MiB are free`}. WHOOSH needs ${FREE_MIB_MIN} MiB, so make room there.`;
  }
  return undefined;
}
