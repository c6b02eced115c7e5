import { CallError, type deployments, type RequestOf } from '@whoosh/contracts';
import { type DeploymentStore } from './store.ts';
import { deploymentView } from './view.ts';

export function getDeployment(store: Pick<DeploymentStore, 'find'>) {
  return async ({ id }: RequestOf<typeof deployments.getDeployment>): Promise<deployments.DeploymentView> => {
    const deployment = await store.find(id);
    if (deployment === undefined) throw new CallError('not_found', `There is no deployment ${id}.`);
    return deploymentView(deployment);
  };
}
