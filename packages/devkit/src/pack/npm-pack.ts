import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

export async function writeManifest(folder: string, manifest: object): Promise<void> {
  await writeFile(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
}

/** Packs the folder, and returns the path of the tarball in `out`. */
export async function npmPack(folder: string, out: string): Promise<string> {
  const args = ['pack', '--loglevel=error', '--pack-destination', out];
  const { stdout } = await promisify(execFile)('npm', args, { cwd: folder });
  return join(out, stdout.trim());
}
