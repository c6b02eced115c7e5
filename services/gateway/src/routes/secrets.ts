import { secrets } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/repositories/{repoID}/secrets';
const common = { who: 'admin' } as const;
const one = {
  ...common,
  params: { repoID: 'id', name: 'name' },
  progressAt: at,
};

export const SECRET_ROUTES: readonly Route[] = [
  callRoute('get', at, secrets.listSecrets, {
    ...common,
    params: { repoID: 'id' },
    operation: 'listSecrets',
    message: 'Secrets of the repository',
  }),
  callRoute('put', `${at}/{name}`, secrets.setSecret, {
    ...one,
    operation: 'setSecret',
    message: 'Secret stored',
  }),
  callRoute('delete', `${at}/{name}`, secrets.deleteSecret, {
    ...one,
    operation: 'deleteSecret',
    message: 'Secret deleted',
  }),
];
