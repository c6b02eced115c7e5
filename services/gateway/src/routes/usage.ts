import { usage } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

export const USAGE_ROUTES: readonly Route[] = [
  callRoute('get', '/api/v1/usage', usage.usageSummary, {
    who: 'any',
    agentScope: 'own_task',
    operation: 'getUsage',
    limited: 'filtered',
    message: 'Usage of language models',
  }),
];
