import { RULES_FILE } from '@whoosh/agent-profiles';
import { type Connection } from '@whoosh/db';
import { type ForgeRepository } from '@whoosh/forge';
import { Memo } from '../../base/memo.ts';
import { readSecretTimes } from '../../repositories/secrets/store.ts';
import { environmentDigest, usesSecrets } from './domain/environment-digest.ts';

const COMMITS_KEPT = 1_000;
const sources = new Memo<string | undefined>(COMMITS_KEPT);

/**
 * Returns the digest of the environment that a base branch gives its checks. It asks the forge once per commit, and the database only when
 * `.whoosh.yaml` names secrets.
 *
 * @param commit the tip of the base branch. The name of a branch would be read only once
 */
export async function readEnvironment(
  db: Connection,
  { branches }: ForgeRepository,
  repositoryId: string,
  commit: string,
): Promise<string> {
  const source = await sources.get([repositoryId, commit], () => branches.findFile(RULES_FILE, commit));
  return environmentDigest(source, usesSecrets(source) ? await readSecretTimes(db, repositoryId) : new Map());
}
