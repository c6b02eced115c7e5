import { mergeQueue, repositories, tasks, teams } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/repositories';
const one = { params: { repoID: 'id' }, tag: 'repositories' };

export const REPOSITORY_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: at,
      who: 'any',
      tag: 'repositories',
      operation: 'listRepositories',
      limited: 'filtered',
      message: 'Repositories',
    },
    repositories.listRepositories,
  ),
  callRoute(
    {
      method: 'post',
      path: at,
      who: 'admin',
      tag: 'repositories',
      operation: 'addRepository',
      progressAt: at,
      status: 201,
      message: 'Repository added. The first scan has started',
    },
    repositories.addRepository,
  ),
  callRoute(
    {
      ...one,
      method: 'get',
      path: `${at}/{repoID}`,
      who: 'any',
      operation: 'getRepository',
      limited: { read: 'repository' },
      message: 'Repository',
    },
    repositories.getRepository,
  ),
  callRoute(
    {
      ...one,
      method: 'get',
      path: `${at}/{repoID}/merge-queue`,
      who: 'people',
      operation: 'listMergeQueue',
      limited: { read: 'repository' },
      message: 'Merge queue',
    },
    mergeQueue.listMergeQueue,
  ),
  callRoute(
    {
      ...one,
      method: 'put',
      path: `${at}/{repoID}`,
      who: 'admin',
      operation: 'updateRepository',
      progressAt: `${at}/{repoID}`,
      message: 'Repository changed',
    },
    repositories.updateRepository,
  ),
  callRoute(
    {
      ...one,
      method: 'delete',
      path: `${at}/{repoID}`,
      who: 'admin',
      operation: 'removeRepository',
      progressAt: `${at}/{repoID}`,
      message: 'Repository removed',
    },
    repositories.removeRepository,
  ),
  callRoute(
    {
      ...one,
      method: 'post',
      path: `${at}/{repoID}/sync`,
      who: 'admin',
      operation: 'syncRepository',
      progressAt: `${at}/{repoID}`,
      status: 202,
      message: 'Scan requested; `scan` of the repository shows its progress',
    },
    repositories.syncRepository,
  ),
  callRoute(
    {
      ...one,
      method: 'post',
      path: `${at}/{repoID}/ensure-labels`,
      who: 'admin',
      operation: 'ensureLabels',
      progressAt: `${at}/{repoID}/logs`,
      message: 'All standard labels exist',
    },
    repositories.ensureLabels,
  ),
  callRoute(
    {
      ...one,
      method: 'get',
      path: `${at}/{repoID}/logs`,
      who: 'any',
      operation: 'repositoryLogs',
      limited: { read: 'repository' },
      message: 'Sync log',
    },
    repositories.repositoryLogs,
  ),
  callRoute(
    {
      method: 'get',
      path: `${at}/available`,
      who: 'admin',
      tag: 'repositories',
      operation: 'listAvailableRepositories',
      message: 'Repositories in Gitea',
    },
    repositories.listAvailableRepositories,
  ),
  callRoute(
    {
      ...one,
      method: 'post',
      path: `${at}/{repoID}/issues`,
      who: 'service-or-admin',
      operation: 'createIssue',
      limited: { write: 'repository' },
      progressAt: '/api/v1/tasks',
      status: 201,
      message: 'Issue created. Agents start in a few seconds',
    },
    repositories.createIssue,
  ),
];

/** Projects are repositories under another name, with the same ids. Existing clients use them. */
const project = { params: { projectID: 'id' }, tag: 'projects' };

export const PROJECT_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: '/api/v1/projects',
      who: 'any',
      tag: 'projects',
      operation: 'listProjects',
      limited: 'filtered',
      message: 'Projects',
    },
    repositories.listRepositories,
  ),
  callRoute(
    {
      method: 'post',
      path: '/api/v1/projects',
      who: 'admin',
      tag: 'projects',
      operation: 'addProject',
      progressAt: '/api/v1/projects',
      status: 201,
      message: 'Project added. The first scan has started',
    },
    repositories.addRepository,
  ),
  callRoute(
    {
      ...project,
      method: 'get',
      path: '/api/v1/projects/{projectID}',
      who: 'any',
      operation: 'getProject',
      limited: { read: 'repository' },
      message: 'Project',
    },
    repositories.getRepository,
  ),
  callRoute(
    {
      method: 'get',
      path: '/api/v1/projects/{projectID}/tasks',
      params: { projectID: 'repository_id' },
      tag: 'projects',
      who: 'any',
      operation: 'listProjectTasks',
      limited: 'filtered',
      message: 'Tasks of the project',
    },
    tasks.listTasks,
  ),
  callRoute(
    {
      method: 'post',
      path: '/api/v1/projects/{projectID}/tasks/{taskNumber}/claim',
      params: { projectID: 'repository_id', taskNumber: 'number' },
      tag: 'projects',
      who: 'agent-or-service',
      operation: 'claimTask',
      message: 'Task claimed',
      lenient: true,
    },
    teams.claimTask,
  ),
];
