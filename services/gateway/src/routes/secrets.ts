import { secrets } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/repositories/{repoID}/secrets';
const common = { who: 'admin', tag: 'repositories' } as const;
const one = {
  ...common,
  path: `${at}/{name}`,
  params: { repoID: 'id', name: 'name' },
  progressAt: at,
};

export const SECRET_ROUTES: readonly Route[] = [
  callRoute(
    {
      ...common,
      method: 'get',
      path: at,
      params: { repoID: 'id' },
      operation: 'listSecrets',
      message: 'Secrets of the repository',
    },
    secrets.listSecrets,
  ),
  callRoute({ ...one, method: 'put', operation: 'setSecret', message: 'Secret stored' }, secrets.setSecret),
  callRoute(
    { ...one, method: 'delete', operation: 'deleteSecret', message: 'Secret deleted' },
    secrets.deleteSecret,
  ),
];
