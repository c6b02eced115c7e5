import { type ForgeRepository } from '@whoosh/forge';

/**
 * The branch into which a new pull request goes. A person can rename or delete the planned one while agents work. Then it is the present
 * default branch.
 */
export async function presentBranch(remote: ForgeRepository, planned: string): Promise<string> {
  return (await remote.branches.exists(planned)) ? planned : (await remote.get()).defaultBranch;
}
