import { type work } from '@whoosh/contracts';
import { type ForgeRepository } from '@whoosh/forge';
import { type Repository } from './domain/repository.ts';

/**
 * Asks the forge, so keep the result for the work that needs it.
 *
 * @param issue of a task. Without it, `author` is missing when the user of WHOOSH hides its address
 */
export async function readGitFacts(
  remote: ForgeRepository,
  { id, defaultBranch }: Pick<Repository, 'id' | 'defaultBranch'>,
  issue?: number,
): Promise<work.GitFacts> {
  const [urls, author] = await Promise.all([remote.getServerUrls(), remote.findOwnAuthor(issue)]);
  return { repository_id: id, default_branch: defaultBranch, server_urls: urls, ...(author && { author }) };
}
