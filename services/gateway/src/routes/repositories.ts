import { mergeQueue, repositories, tasks, teams } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/repositories';
const one = { params: { repoID: 'id' } };

export const REPOSITORY_ROUTES: readonly Route[] = [
  callRoute('get', at, repositories.listRepositories, {
    who: 'any',
    operation: 'listRepositories',
    limited: 'filtered',
    message: 'Repositories',
  }),
  callRoute('post', at, repositories.addRepository, {
    who: 'admin',
    operation: 'addRepository',
    progressAt: at,
    status: 201,
    message: 'Repository added. The first scan has started',
  }),
  callRoute('get', `${at}/{repoID}`, repositories.getRepository, {
    ...one,
    who: 'any',
    operation: 'getRepository',
    limited: { read: 'repository' },
    message: 'Repository',
  }),
  callRoute('get', `${at}/{repoID}/merge-queue`, mergeQueue.listMergeQueue, {
    ...one,
    who: 'people',
    operation: 'listMergeQueue',
    limited: { read: 'repository' },
    message: 'Merge queue',
  }),
  callRoute('put', `${at}/{repoID}`, repositories.updateRepository, {
    ...one,
    who: 'admin',
    operation: 'updateRepository',
    progressAt: `${at}/{repoID}`,
    message: 'Repository changed',
  }),
  callRoute('delete', `${at}/{repoID}`, repositories.removeRepository, {
    ...one,
    who: 'admin',
    operation: 'removeRepository',
    progressAt: `${at}/{repoID}`,
    message: 'Repository removed',
  }),
  callRoute('post', `${at}/{repoID}/sync`, repositories.syncRepository, {
    ...one,
    who: 'admin',
    operation: 'syncRepository',
    progressAt: `${at}/{repoID}`,
    status: 202,
    message: 'Scan requested; `scan` of the repository shows its progress',
  }),
  callRoute('post', `${at}/{repoID}/ensure-labels`, repositories.ensureLabels, {
    ...one,
    who: 'admin',
    operation: 'ensureLabels',
    progressAt: `${at}/{repoID}/logs`,
    message: 'All standard labels exist',
  }),
  callRoute('get', `${at}/{repoID}/logs`, repositories.repositoryLogs, {
    ...one,
    who: 'any',
    operation: 'repositoryLogs',
    limited: { read: 'repository' },
    message: 'Sync log',
  }),
  callRoute('get', `${at}/available`, repositories.listAvailableRepositories, {
    who: 'admin',
    operation: 'listAvailableRepositories',
    message: 'Repositories in Gitea',
  }),
  callRoute('post', `${at}/{repoID}/issues`, repositories.createIssue, {
    ...one,
    who: 'service-or-admin',
    operation: 'createIssue',
    limited: { write: 'repository' },
    progressAt: '/api/v1/tasks',
    status: 201,
    message: 'Issue created. Agents start in a few seconds',
  }),
  callRoute('post', `${at}/{repoID}/commands`, repositories.runCommand, {
    ...one,
    who: 'service-or-admin',
    operation: 'runCommand',
    limited: { write: 'repository' },
    progressAt: '/api/v1/tasks',
    status: 202,
    message: 'The command is accepted',
  }),
];

/** Projects are repositories under another name, with the same ids. Existing clients use them. */
const project = { params: { projectID: 'id' } };

export const PROJECT_ROUTES: readonly Route[] = [
  callRoute('get', '/api/v1/projects', repositories.listRepositories, {
    who: 'any',
    operation: 'listProjects',
    limited: 'filtered',
    message: 'Projects',
  }),
  callRoute('post', '/api/v1/projects', repositories.addRepository, {
    who: 'admin',
    operation: 'addProject',
    progressAt: '/api/v1/projects',
    status: 201,
    message: 'Project added. The first scan has started',
  }),
  callRoute('get', '/api/v1/projects/{projectID}', repositories.getRepository, {
    ...project,
    who: 'any',
    operation: 'getProject',
    limited: { read: 'repository' },
    message: 'Project',
  }),
  callRoute('get', '/api/v1/projects/{projectID}/tasks', tasks.listTasks, {
    params: { projectID: 'repository_id' },
    who: 'any',
    operation: 'listProjectTasks',
    limited: 'filtered',
    message: 'Tasks of the project',
  }),
  callRoute('post', '/api/v1/projects/{projectID}/tasks/{taskNumber}/claim', teams.claimTask, {
    params: { projectID: 'repository_id', taskNumber: 'number' },
    who: 'agent-or-service',
    operation: 'claimTask',
    message: 'Task claimed',
    lenient: true,
  }),
];
