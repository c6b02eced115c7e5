import { briefs } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const ofBrief = { params: { briefID: 'id' }, tag: 'briefs' };

export const BRIEF_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: '/api/v1/briefs',
      who: 'any',
      tag: 'briefs',
      operation: 'listBriefs',
      limited: 'filtered',
      message: 'Briefs',
    },
    briefs.listBriefs,
  ),
  callRoute(
    {
      ...ofBrief,
      method: 'get',
      path: '/api/v1/briefs/{briefID}',
      who: 'any',
      operation: 'getBrief',
      limited: { read: 'task' },
      message: 'Brief',
    },
    briefs.getBrief,
  ),
  callRoute(
    {
      ...ofBrief,
      method: 'get',
      path: '/api/v1/briefs/{briefID}/planning-input',
      who: 'agent',
      operation: 'getPlanningInput',
      message: 'Input for the council',
    },
    briefs.getPlanningInput,
  ),
  callRoute(
    {
      ...ofBrief,
      method: 'post',
      path: '/api/v1/briefs/{briefID}/question',
      who: 'agent',
      operation: 'askQuestion',
      progressAt: '/api/v1/briefs/{briefID}/planning-input',
      message: 'Question',
    },
    briefs.askQuestion,
  ),
];
