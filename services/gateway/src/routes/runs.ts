import { environments } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const tag = 'repositories';
const ofRepository = { params: { repoID: 'repository_id' }, tag };
const ofRun = { params: { runID: 'id' }, tag };
const ofOwnRun = { ...ofRun, who: 'agent', allowsRuns: true } as const;

/** The archives of installs are streams, so their routes are not in the table. */
export const RUN_ROUTES: readonly Route[] = [
  callRoute(
    {
      ...ofRepository,
      method: 'post',
      path: '/api/v1/repositories/{repoID}/setup',
      who: 'admin',
      operation: 'startSetupRun',
      progressAt: '/api/v1/repositories/{repoID}/runs',
      status: 202,
      message: 'The run has been requested',
    },
    environments.startSetup,
  ),
  callRoute(
    {
      ...ofRepository,
      method: 'get',
      path: '/api/v1/repositories/{repoID}/runs',
      who: 'people',
      operation: 'listRuns',
      limited: { read: 'repository' },
      message: 'Runs',
    },
    environments.listRuns,
  ),
  callRoute(
    {
      ...ofRun,
      method: 'get',
      path: '/api/v1/runs/{runID}',
      who: 'people',
      operation: 'getRun',
      limited: { read: 'run' },
      message: 'Run',
    },
    environments.getRun,
  ),
  callRoute(
    {
      ...ofRun,
      method: 'post',
      path: '/api/v1/runs/{runID}/pull-request',
      who: 'admin',
      operation: 'proposeRulesFile',
      message: 'A pull request proposes the file',
    },
    environments.proposeFile,
  ),
  callRoute(
    {
      ...ofOwnRun,
      method: 'get',
      path: '/api/v1/runs/{runID}/work',
      operation: 'getRunWork',
      message: 'Work',
    },
    environments.getRunWork,
  ),
  callRoute(
    {
      ...ofOwnRun,
      method: 'post',
      path: '/api/v1/runs/{runID}/secrets',
      operation: 'revealRunSecrets',
      message: 'Secrets',
      lenient: true,
    },
    environments.revealSecrets,
  ),
  callRoute(
    {
      ...ofOwnRun,
      method: 'post',
      path: '/api/v1/runs/{runID}/result',
      operation: 'submitRunResult',
      message: 'Result stored',
      lenient: true,
    },
    environments.submitRun,
  ),
  callRoute(
    {
      tag,
      method: 'post',
      path: '/api/v1/installs',
      who: 'agent',
      allowsRuns: true,
      operation: 'requestInstall',
      message: 'Install',
      lenient: true,
    },
    environments.requestInstall,
  ),
];
