import { briefs } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const ofBrief = { params: { briefID: 'id' } };

export const BRIEF_ROUTES: readonly Route[] = [
  callRoute('get', '/api/v1/briefs', briefs.listBriefs, {
    who: 'any',
    operation: 'listBriefs',
    limited: 'filtered',
    message: 'Briefs',
  }),
  callRoute('get', '/api/v1/briefs/{briefID}', briefs.getBrief, {
    ...ofBrief,
    who: 'any',
    operation: 'getBrief',
    limited: { read: 'task' },
    message: 'Brief',
  }),
  callRoute('get', '/api/v1/briefs/{briefID}/pictures/{pictureID}', briefs.getPicture, {
    params: { briefID: 'id', pictureID: 'picture_id' },
    who: 'any',
    operation: 'getBriefPicture',
    limited: { read: 'task' },
    message: 'Picture',
  }),
  callRoute('get', '/api/v1/briefs/{briefID}/planning-input', briefs.getPlanningInput, {
    ...ofBrief,
    who: 'agent',
    operation: 'getPlanningInput',
    message: 'Input for the council',
  }),
  callRoute('post', '/api/v1/briefs/{briefID}/question', briefs.askQuestion, {
    ...ofBrief,
    who: 'agent',
    operation: 'askQuestion',
    progressAt: '/api/v1/briefs/{briefID}/planning-input',
    message: 'Question',
  }),
];
