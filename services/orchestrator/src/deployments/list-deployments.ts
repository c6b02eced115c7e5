import { type deployments, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type DeploymentStore } from './store.ts';
import { deploymentView } from './view.ts';

export function listDeployments(store: Pick<DeploymentStore, 'list'>) {
  return async ({
    owner_id: ownerId,
    task_id: taskId,
    repository_ids: repositoryIds,
    ...page
  }: RequestOf<typeof deployments.listDeployments>): Promise<ReplyOf<typeof deployments.listDeployments>> => {
    const { items, nextCursor } = await store.list({ ...page, ownerId, taskId, repositoryIds });
    return { items: items.map(deploymentView), next_cursor: nextCursor };
  };
}
