import { usage } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

export const USAGE_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: '/api/v1/usage',
      who: 'any',
      agentScope: 'own_task',
      tag: 'usage',
      operation: 'getUsage',
      limited: 'filtered',
      message: 'Usage of language models',
    },
    usage.usageSummary,
  ),
];
