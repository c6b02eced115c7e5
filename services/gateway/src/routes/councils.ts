import { councils } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/councils/{councilID}';
const ofCouncil = { params: { councilID: 'council_id' } };

export const COUNCIL_ROUTES: readonly Route[] = [
  callRoute('get', '/api/v1/councils', councils.listCouncils, {
    who: 'any',
    operation: 'listCouncils',
    limited: 'filtered',
    message: 'Councils',
  }),
  callRoute('get', at, councils.getCouncil, {
    params: { councilID: 'id' },
    who: 'any',
    agentScope: 'own_council',
    operation: 'getCouncil',
    limited: { read: 'council' },
    message: 'Council',
  }),
  callRoute('get', `${at}/artifacts`, councils.listArtifacts, {
    ...ofCouncil,
    who: 'any',
    agentScope: 'own_council',
    operation: 'listArtifacts',
    limited: { read: 'council' },
    message: 'Artifacts',
  }),
  callRoute('post', `${at}/artifacts`, councils.addArtifact, {
    ...ofCouncil,
    who: 'agent-or-admin',
    operation: 'addArtifact',
    status: 201,
    message: 'Artifact stored',
    lenient: true,
  }),
  callRoute('get', `${at}/artifacts/{artifactID}`, councils.getArtifact, {
    params: { councilID: 'council_id', artifactID: 'artifact_id' },
    who: 'any',
    agentScope: 'own_council',
    operation: 'getArtifact',
    limited: { read: 'council' },
    message: 'Artifact',
  }),
  callRoute('post', `${at}/claims`, councils.claimRole, {
    ...ofCouncil,
    who: 'agent',
    operation: 'claimRole',
    message: 'Seat claimed',
    lenient: true,
  }),
  callRoute('get', `${at}/answers`, councils.listAnswers, {
    ...ofCouncil,
    who: 'any',
    agentScope: 'own_council',
    operation: 'listAnswers',
    limited: { read: 'council' },
    message: 'Answers',
  }),
  callRoute('post', `${at}/answers`, councils.answer, {
    ...ofCouncil,
    who: 'agent',
    operation: 'answerPhase',
    message: 'Answer stored',
    lenient: true,
  }),
  callRoute('post', `${at}/failures`, councils.reportFailure, {
    ...ofCouncil,
    who: 'agent',
    operation: 'reportFailure',
    message: 'Failure stored',
    lenient: true,
  }),
  callRoute('post', `${at}/votes`, councils.castVote, {
    ...ofCouncil,
    who: 'agent',
    operation: 'castVote',
    message: 'Vote stored',
    lenient: true,
  }),
  callRoute('post', `${at}/cancel`, councils.cancelCouncil, {
    params: { councilID: 'id' },
    who: 'admin',
    operation: 'cancelCouncil',
    limited: { write: 'council' },
    progressAt: at,
    message: 'Council cancelled',
  }),
];
