import { councils } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/councils/{councilID}';
const ofCouncil = { params: { councilID: 'council_id' }, tag: 'councils' };

export const COUNCIL_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: '/api/v1/councils',
      who: 'any',
      tag: 'councils',
      operation: 'listCouncils',
      limited: 'filtered',
      message: 'Councils',
    },
    councils.listCouncils,
  ),
  callRoute(
    {
      method: 'get',
      path: at,
      params: { councilID: 'id' },
      who: 'any',
      agentScope: 'own_council',
      tag: 'councils',
      operation: 'getCouncil',
      limited: { read: 'council' },
      message: 'Council',
    },
    councils.getCouncil,
  ),
  callRoute(
    {
      ...ofCouncil,
      method: 'get',
      path: `${at}/artifacts`,
      who: 'any',
      agentScope: 'own_council',
      operation: 'listArtifacts',
      limited: { read: 'council' },
      message: 'Artifacts',
    },
    councils.listArtifacts,
  ),
  callRoute(
    {
      ...ofCouncil,
      method: 'post',
      path: `${at}/artifacts`,
      who: 'agent-or-admin',
      operation: 'addArtifact',
      status: 201,
      message: 'Artifact stored',
      lenient: true,
    },
    councils.addArtifact,
  ),
  callRoute(
    {
      method: 'get',
      path: `${at}/artifacts/{artifactID}`,
      params: { councilID: 'council_id', artifactID: 'artifact_id' },
      who: 'any',
      agentScope: 'own_council',
      tag: 'councils',
      operation: 'getArtifact',
      limited: { read: 'council' },
      message: 'Artifact',
    },
    councils.getArtifact,
  ),
  callRoute(
    {
      ...ofCouncil,
      method: 'post',
      path: `${at}/claims`,
      who: 'agent',
      operation: 'claimRole',
      message: 'Seat claimed',
      lenient: true,
    },
    councils.claimRole,
  ),
  callRoute(
    {
      ...ofCouncil,
      method: 'get',
      path: `${at}/answers`,
      who: 'any',
      agentScope: 'own_council',
      operation: 'listAnswers',
      limited: { read: 'council' },
      message: 'Answers',
    },
    councils.listAnswers,
  ),
  callRoute(
    {
      ...ofCouncil,
      method: 'post',
      path: `${at}/answers`,
      who: 'agent',
      operation: 'answerPhase',
      message: 'Answer stored',
      lenient: true,
    },
    councils.answer,
  ),
  callRoute(
    {
      ...ofCouncil,
      method: 'post',
      path: `${at}/failures`,
      who: 'agent',
      operation: 'reportFailure',
      message: 'Failure stored',
      lenient: true,
    },
    councils.reportFailure,
  ),
  callRoute(
    {
      ...ofCouncil,
      method: 'post',
      path: `${at}/votes`,
      who: 'agent',
      operation: 'castVote',
      message: 'Vote stored',
      lenient: true,
    },
    councils.castVote,
  ),
  callRoute(
    {
      method: 'post',
      path: `${at}/cancel`,
      params: { councilID: 'id' },
      who: 'admin',
      tag: 'councils',
      operation: 'cancelCouncil',
      limited: { write: 'council' },
      progressAt: at,
      message: 'Council cancelled',
    },
    councils.cancelCouncil,
  ),
];
