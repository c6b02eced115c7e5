/** Finds the Docker client. Some machines have several, and not every one can build with BuildKit. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { findExecutables, pathFolders } from '@whoosh/servers';
import { ANSWER_MS_MAX } from '@whoosh/servers/limits';

const run = promisify(execFile);
/** Since this version, BuildKit needs the plugin buildx. */
const PLUGIN_SINCE = 23;

class DockerMissing extends Error {
  override readonly name = 'DockerMissing';
}

/** The path of a Docker client that builds with BuildKit when `DOCKER_BUILDKIT=1` is set. */
export async function dockerProgram(path = process.env['PATH'] ?? ''): Promise<string> {
  const rejected: string[] = [];
  for (const file of await findExecutables('docker', pathFolders(path))) {
    if (await hasBuildKit(file)) return file;
    rejected.push(file);
  }
  throw new DockerMissing(
    rejected.length === 0
      ? 'No Docker client was found on the PATH: https://docs.docker.com/engine/install'
      : `${rejected.join(', ')} cannot build with BuildKit. Install the package docker-buildx-plugin (or docker-buildx).`,
  );
}

async function hasBuildKit(file: string): Promise<boolean> {
  const answer = async (...args: string[]) =>
    (await run(file, args, { timeout: ANSWER_MS_MAX }).catch(() => undefined))?.stdout;
  if ((await answer('buildx', 'version')) !== undefined) return true;
  const [, major] = /version (\d+)\./.exec((await answer('--version')) ?? '') ?? [];
  return major !== undefined && Number(major) < PLUGIN_SINCE;
}
