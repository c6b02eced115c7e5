import { insights } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

export const INSIGHT_ROUTES: readonly Route[] = [
  callRoute('get', '/api/v1/insights', insights.getInsights, {
    who: 'any',
    limited: 'filtered',
    operation: 'getInsights',
    message: 'Insights',
  }),
];
