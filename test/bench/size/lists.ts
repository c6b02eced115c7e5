import { type FinishedIds } from '@whoosh/testkit/size';

/** The lists of the REST API that the page and the client read. None may read more rows when more work is finished. */
export function listPaths({ repositoryId, taskId, teamId }: FinishedIds): string[] {
  return [
    'tasks',
    'tasks?unfinished=true',
    'tasks?state=working',
    'tasks?state=in_review',
    'tasks?state=needs_you',
    'tasks?state=waiting',
    'tasks?state=failed',
    'tasks?state=done',
    'tasks?status=open',
    'tasks?kind=brief',
    'tasks?number=7',
    'tasks?q=%237',
    `tasks?repository_id=${repositoryId}`,
    'teams',
    'teams?status=working',
    `teams?task_id=${taskId}`,
    'councils',
    'briefs',
    'deployments',
    'deployments?status=healthy',
    `deployments?owner_id=${teamId}`,
    'agents',
    'agents?status=online',
    'assignments',
    'repositories',
    `usage?task_id=${taskId}`,
  ].map((path) => `/api/v1/${path}`);
}
