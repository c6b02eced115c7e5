import { type ForgeRepository, isForgeError } from '@whoosh/forge';
import { Blocked } from '../base/domain/blocked.ts';
import { code } from '../base/domain/markdown.ts';

/**
 * Gives an empty repository its first commit. A pull request needs a base, and Gitea makes the first branch that it receives the default
 * branch. Throws {@link Blocked} when the forge refuses the commit.
 */
export async function ensureDefaultBranch(remote: ForgeRepository): Promise<void> {
  const { isEmpty, name, defaultBranch } = await remote.get();
  if (!isEmpty) return;
  try {
    const files = [{ path: 'README.md', content: `# ${name}\n` }];
    await remote.branches.ensureDefault({ message: 'Initial commit', files });
  } catch (error) {
    if (!isForgeError(error, 'forbidden', 'rejected', 'conflict')) throw error;
    // Somebody else may have created it at the same moment.
    if (await remote.branches.exists(defaultBranch)) return;
    const branch = code(defaultBranch);
    const reason = `This repository is empty, and Gitea does not let WHOOSH create the branch ${branch}. Push a first commit to it.`;
    throw new Blocked(reason, { cause: error });
  }
}
