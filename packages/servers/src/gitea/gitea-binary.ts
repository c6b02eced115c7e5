/** Finds or installs Gitea. */
import { findOnce, findProgram, type ProgramSearch } from '../install/find-program.ts';
import { unprivilegedUser } from '../system/unprivileged-user.ts';
import { giteaFromCondaForge, giteaRelease } from './gitea-sources.ts';

/** No usable Gitea was found and no source could install one. The message says what to do. */
export class GiteaMissing extends Error {
  override readonly name = 'GiteaMissing';
}

export async function findGitea(search: ProgramSearch = {}): Promise<string> {
  return await findProgram(
    {
      name: 'gitea',
      variable: 'GITEA_BIN',
      versionMinimum: [1, 22],
      sources: [giteaRelease, giteaFromCondaForge],
      advice:
        'Do one of these: put gitea on the PATH (https://github.com/go-gitea/gitea/releases), ' +
        'set GITEA_BIN to its path, or install micromamba.',
      Missing: GiteaMissing,
      user: await unprivilegedUser(),
    },
    search,
  );
}

/** The path of a usable Gitea. */
export const giteaBinary: () => Promise<string> = findOnce(findGitea);
