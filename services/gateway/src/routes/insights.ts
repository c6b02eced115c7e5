import { insights } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

export const INSIGHT_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: '/api/v1/insights',
      who: 'any',
      limited: 'filtered',
      tag: 'usage',
      operation: 'getInsights',
      message: 'Insights',
    },
    insights.getInsights,
  ),
];
