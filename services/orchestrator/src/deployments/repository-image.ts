import { type Bus } from '@whoosh/bus';
import { environments, repositories, work } from '@whoosh/contracts';
import { isListedImage } from '@whoosh/repository-rules';
import { type Deployment } from './domain/deployment.ts';

/**
 * Returns the image that `.whoosh.yaml` names, if the operator allows it. Otherwise the agent starts in the usual image, and its host
 * reports the refusal. A run reads the default branch, because it can get the secrets of the repository.
 */
export async function findRepositoryImage(
  bus: Pick<Bus, 'call'>,
  { ownerKind, ownerId, taskId }: Pick<Deployment, 'ownerId' | 'taskId'> & { readonly ownerKind: string },
  allowed: readonly string[],
): Promise<string | undefined> {
  if (allowed.length === 0) return undefined;
  let image: string | undefined;
  if (ownerKind === 'team' && taskId !== null) {
    ({ image } = await bus.call(work.getPreferredProfile, { id: taskId }));
  } else if (ownerKind === 'run') {
    const { repository_id: id } = await bus.call(environments.getRun, { id: ownerId });
    ({ image } = await bus.call(repositories.getRepositoryImage, { id }));
  }
  return image !== undefined && isListedImage(image, allowed) ? image : undefined;
}
