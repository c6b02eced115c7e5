/** The archive that the authors of NATS publish with each release, checked against its pinned checksum. */
import { chmod, copyFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { download } from '../../install/download.ts';
import { withProgress } from '../../messages/progress.ts';
import {
  checkSha256,
  type ProgramSource,
  SourceUnavailable,
  thisPlatform,
} from '../../install/program-source.ts';
import { runProgram } from '../../processes/run-program.ts';

/** Names the folder that holds the releases, for a mirror. */
const RELEASES_VARIABLE = 'NATS_SERVER_RELEASES';
const RELEASES_DEFAULT = 'https://github.com/nats-io/nats-server/releases/download';

interface PinnedRelease {
  readonly version: string;
  /** By platform: the authors' name of it, and the archive's SHA-256 from the release's SHA256SUMS. */
  readonly archives: Readonly<Record<string, { readonly platform: string; readonly sha256: string }>>;
}

const pinnedRelease: PinnedRelease = {
  version: '2.15.2',
  archives: {
    'linux-x64': {
      platform: 'linux-amd64',
      sha256: '67cb8e10bc6f0c4b47f75a728529a20953dbae2a4f9a4a52ae8517d65ae303ff',
    },
    'linux-arm64': {
      platform: 'linux-arm64',
      sha256: 'bc2c788dcbf2849af749564e06a0d48c19bced851f2d68a2e21c54d078949b28',
    },
    'darwin-x64': {
      platform: 'darwin-amd64',
      sha256: '9c45b23c19498692e81cd39c75e8382f0e6ff59c0d5b9470e32fe6640afa4446',
    },
    'darwin-arm64': {
      platform: 'darwin-arm64',
      sha256: 'cbd2219d01502c38733485ac684269da585ee479fa3b1377264beecdefdf9e9d',
    },
  },
};

export function releaseArchive({ version, archives }: PinnedRelease = pinnedRelease): ProgramSource {
  return {
    name: 'release',
    async install(target, { env, print }) {
      const pinned = archives[thisPlatform];
      if (pinned === undefined) throw new SourceUnavailable(`no archive is pinned for ${thisPlatform}`);
      const name = `nats-server-v${version}-${pinned.platform}`;
      const url = `${env[RELEASES_VARIABLE] || RELEASES_DEFAULT}/v${version}/${name}.tar.gz`;
      const directory = await mkdtemp(join(tmpdir(), 'nats-server-'));
      try {
        const archive = join(directory, 'archive.tar.gz');
        await withProgress(`downloading ${url}`, () => download(url, archive), {
          print,
        });
        await checkSha256(archive, pinned.sha256);
        await runProgram('tar', ['-xzf', archive, '-C', directory]);
        await copyFile(join(directory, name, 'nats-server'), target);
        await chmod(target, 0o755);
      } finally {
        await rm(directory, { recursive: true, force: true });
      }
    },
  };
}
