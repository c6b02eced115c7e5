/** The places from which Gitea can be installed. */
import { chmod, readFile, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { installFromCondaForge } from '../install/conda-forge.ts';
import { download } from '../install/download.ts';
import {
  checkSha256,
  type ProgramSource,
  SourceUnavailable,
  thisPlatform,
} from '../install/program-source.ts';
import { withProgress } from '../messages/progress.ts';

const VERSION = '1.25.5';
/** Names the folder that holds the releases, for a mirror. */
const RELEASES_VARIABLE = 'GITEA_RELEASES';
const RELEASES_DEFAULT = 'https://github.com/go-gitea/gitea/releases/download';
const RELEASE_PLATFORMS: Readonly<Record<string, string>> = {
  'linux-x64': 'linux-amd64',
  'linux-arm64': 'linux-arm64',
  'darwin-x64': 'darwin-10.12-amd64',
  'darwin-arm64': 'darwin-10.12-arm64',
};

/**
 * The program that the authors publish. Its checksum comes from the same server, so the check finds a damaged download,
 * but not a server that was tampered with.
 */
export const giteaRelease: ProgramSource = {
  name: 'release',
  async install(target, { env, print }) {
    const platform = RELEASE_PLATFORMS[thisPlatform];
    if (platform === undefined) throw new SourceUnavailable(`no file is known for ${thisPlatform}`);
    const url = `${env[RELEASES_VARIABLE] || RELEASES_DEFAULT}/v${VERSION}/gitea-${VERSION}-${platform}`;
    await download(`${url}.sha256`, target);
    const sha256 = /^[0-9a-f]{64}\b/.exec(await readFile(target, 'utf8'))?.[0];
    if (sha256 === undefined) throw new SourceUnavailable(`${url}.sha256 holds no checksum`);
    await withProgress(`downloading ${url}`, () => download(url, target), { print });
    await checkSha256(target, sha256);
    await chmod(target, 0o755);
  },
};

export const giteaFromCondaForge: ProgramSource = {
  name: 'conda-forge',
  async install(target, context) {
    const prefix = join(dirname(target), `gitea-conda-forge-${VERSION}-${thisPlatform}`);
    await rm(prefix, { recursive: true, force: true });
    await installFromCondaForge({ title: 'Gitea', name: 'gitea', version: VERSION }, prefix, context);
    await symlink(join(prefix, 'bin', 'gitea'), target);
  },
};
