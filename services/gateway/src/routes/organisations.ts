import { organisations } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/repository-patterns';
const who = 'admin';

export const ORGANISATION_ROUTES: readonly Route[] = [
  callRoute('get', `${at}/preview`, organisations.listMatching, {
    who,
    operation: 'previewPattern',
    message: 'Matching repositories',
  }),
  callRoute('get', at, organisations.listPatterns, { who, operation: 'listPatterns', message: 'Patterns' }),
  callRoute('post', at, organisations.followPattern, {
    who,
    operation: 'followPattern',
    progressAt: at,
    message: 'Pattern followed',
  }),
  callRoute('delete', at, organisations.unfollowPattern, {
    who,
    operation: 'unfollowPattern',
    progressAt: at,
    message: 'Pattern removed',
  }),
  callRoute('post', '/api/v1/repositories/{repoID}/introduction', organisations.introduceRepository, {
    who,
    params: { repoID: 'id' },
    operation: 'introduceRepository',
    message: 'What WHOOSH has detected',
  }),
  callRoute('get', '/api/v1/repository-trials', organisations.listTrials, {
    who,
    operation: 'listTrials',
    message: 'Last runs of the checks',
  }),
];
