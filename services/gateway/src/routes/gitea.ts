import { gitea } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/gitea';
const common = { who: 'admin' } as const;

export const GITEA_ROUTES: readonly Route[] = [
  callRoute('get', at, gitea.getConnection, {
    ...common,
    operation: 'getGiteaConnection',
    message: 'Connection to Gitea',
  }),
  callRoute('put', at, gitea.setConnection, {
    ...common,
    operation: 'setGiteaConnection',
    progressAt: at,
    message: 'Connected to Gitea',
  }),
];
