import { upkeep } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

export const UPKEEP_ROUTES: readonly Route[] = [
  callRoute('get', '/api/v1/upkeep', upkeep.listSources, {
    who: 'people',
    limited: 'filtered',
    operation: 'listUpkeep',
    message: 'Upkeep',
  }),
  callRoute('post', '/api/v1/repositories/{repoID}/upkeep', upkeep.controlSource, {
    who: 'admin',
    limited: { write: 'repository' },
    params: { repoID: 'repository_id' },
    operation: 'controlUpkeep',
    progressAt: '/api/v1/upkeep',
    message: 'Source of upkeep',
  }),
];
