import { CallError } from '@whoosh/contracts';
import { type Forge, type ForgeRepository, isForgeError } from '@whoosh/forge';
import { submodulesIn } from './domain/gitmodules.ts';
import {
  hiddenFromBot,
  hiddenFromUntrusted,
  notNamed,
  refusalFor,
  type Starter,
  SUBMODULE_LEVELS_MAX,
  SUBMODULES_OPENED_MAX,
} from './domain/refusal.ts';

export interface SubmoduleSource {
  readonly repository: { readonly giteaId: number; readonly fullName: string };
  /** People control its `.gitmodules`. So it is never the branch of an agent's own work. */
  readonly branch: string;
  readonly starter: Starter;
}

interface Parent {
  readonly remote: ForgeRepository;
  readonly name: string;
  readonly ref: string;
}

/** Returns the present name of a submodule that may be read. Otherwise throws `permission_denied` with what to grant. */
export async function findSubmodule(
  forge: Forge,
  { repository, branch, starter }: SubmoduleSource,
  wanted: string,
): Promise<string> {
  const root = forge.repository(repository.giteaId);
  const serverUrls = await root.getServerUrls();
  const list = async (parent: Parent) => {
    const text = (await parent.remote.branches.findFile('.gitmodules', parent.ref)) ?? '';
    return submodulesIn(text, parent.name, serverUrls).map((submodule) => ({ ...submodule, parent }));
  };
  let found = await list({ remote: root, name: repository.fullName, ref: branch });
  let left = SUBMODULES_OPENED_MAX;
  let isCut = false;
  for (let level = 1; found.length > 0; level += 1) {
    if (found.some(({ repository: name }) => name.toLowerCase() === wanted.toLowerCase())) {
      const opened = await open(forge, wanted, starter);
      if (typeof opened === 'string') throw new CallError('permission_denied', opened);
      return opened.fullName;
    }
    const parents = found.slice(0, level < SUBMODULE_LEVELS_MAX ? left : 0);
    left -= parents.length;
    isCut ||= parents.length < found.length;
    // A nested submodule counts at the commit that its parent pins, and only below a parent that may be read.
    const nested = parents.map(async ({ parent, path, repository: name }) => {
      const ref = await parent.remote.branches.findSubmodule(path, parent.ref);
      if (ref === undefined) return [];
      const opened = await open(forge, name, starter);
      return typeof opened === 'string' ? [] : list({ remote: opened.remote, name, ref });
    });
    found = (await Promise.all(nested)).flat();
  }
  throw new CallError('permission_denied', notNamed(wanted, repository.fullName, branch, isCut));
}

/** Returns a text when the repository may not be read. */
async function open(
  forge: Forge,
  name: string,
  starter: Starter,
): Promise<{ readonly remote: ForgeRepository; readonly fullName: string } | string> {
  try {
    const { id, fullName, defaultBranch } = await forge.getRepository(name);
    const remote = forge.repository(id);
    // The forge rejects this when the user of WHOOSH sees the repository, but not its code.
    await remote.branches.exists(defaultBranch);
    if (starter.kind === 'administrator') return { remote, fullName };
    if (starter.kind === 'untrusted')
      return (await remote.checkReader(null)) === 'granted'
        ? { remote, fullName }
        : hiddenFromUntrusted(name);
    return refusalFor(name, starter.login, await remote.checkReader(starter.login)) ?? { remote, fullName };
  } catch (error) {
    if (isForgeError(error, 'not_found', 'forbidden')) return hiddenFromBot(name);
    throw error;
  }
}
