import { duplicateLabelIds, missingLabels } from './domain/labels.ts';
import { type Repository } from './domain/repository.ts';
import { type GiteaClient } from '../gitea/client.ts';

/**
 * Creates the missing standard labels. Gitea allows two labels with the same name, and two replicas can create them at the same
 * moment. So each one looks again after it has created labels, and deletes the duplicates; the lowest id stays.
 */
export async function ensureLabels(
  gitea: GiteaClient,
  { giteaId, owner }: Pick<Repository, 'giteaId' | 'owner'>,
): Promise<{ created: string[]; present: string[] }> {
  const own = await gitea.labels(giteaId);
  const shared = await gitea.organisationLabels(owner);
  const missing = missingLabels([...own, ...shared].map(({ name }) => name));
  for (const label of missing) await gitea.createLabel(giteaId, label);
  if (missing.length > 0) {
    // Labels that existed before stay, even as duplicates: a person made them, and issues may have them.
    const before = new Set(own.map(({ id }) => id));
    const duplicates = duplicateLabelIds(await gitea.labels(giteaId)).filter((id) => !before.has(id));
    for (const id of duplicates) await gitea.deleteLabel(giteaId, id);
  }
  return {
    created: missing.map(({ name }) => name),
    present: [...own, ...shared].map(({ name }) => name).toSorted(),
  };
}
