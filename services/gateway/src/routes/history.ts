import * as z from 'zod';
import { history } from '@whoosh/contracts';
import { ownRoute, type Route } from './route.ts';

export const HISTORY_ROUTES: readonly Route[] = [
  ownRoute('get', '/api/v1/history/{entityID}', {
    params: { entityID: 'id' },
    who: 'any',
    operation: 'listHistory',
    limited: 'filtered',
    message: 'History',
    description:
      'Returns each change of an entity with its reason, newest first. The history of a task contains its councils, teams, deployments and agents',
    request: history.HistoryQuery,
    reply: history.HistoryPage.extend({
      missing: z.array(z.string()).describe('The services that did not answer'),
    }),
    errors: ['not_found'],
    handle: async (query, context) => context.readHistory(query),
  }),
];
