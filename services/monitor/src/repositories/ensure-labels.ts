import { type Forge } from '@whoosh/forge';
import { duplicateLabelIds, type LabelSet, missingLabels } from './domain/labels.ts';
import { type Repository } from './domain/repository.ts';

/**
 * Creates the missing standard labels. Gitea allows two labels with the same name, and two replicas can create them at the same
 * moment. So each one looks again after it has created labels, and deletes the duplicates; the lowest id stays.
 */
export async function ensureLabels(
  forge: Forge,
  { giteaId }: Pick<Repository, 'giteaId'>,
  wanted?: LabelSet,
): Promise<{ created: string[]; present: string[] }> {
  const { labels } = forge.repository(giteaId);
  const own = await labels.list();
  const shared = await labels.listInherited();
  const missing = missingLabels(
    [...own, ...shared].map(({ name }) => name),
    wanted,
  );
  for (const label of missing) await labels.create(label);
  if (missing.length > 0) {
    // Labels that existed before stay, even as duplicates: a person made them, and issues may have them.
    const before = new Set(own.map(({ id }) => id));
    const duplicates = duplicateLabelIds(await labels.list()).filter((id) => !before.has(id));
    for (const id of duplicates) await labels.delete(id);
  }
  return {
    created: missing.map(({ name }) => name),
    present: [...own, ...shared].map(({ name }) => name).toSorted(),
  };
}
