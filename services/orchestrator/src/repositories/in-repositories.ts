/** Conditions for the request field `repository_ids`. A deployment belongs to the repository of its task or run, and a pool to none. */
import { isInRepositories, isTaskInRepositories } from '@whoosh/db';
import { type RawBuilder, sql } from 'kysely';

type RepositoryIds = readonly string[] | undefined;

export function isDeploymentInRepositories(ids: RepositoryIds): RawBuilder<boolean> {
  if (ids === undefined) return sql`true`;
  const runs = sql`select id from environment_runs where ${isInRepositories('repository_id', ids)}`;
  return sql`(${isTaskInRepositories('deployments.task_id', ids)} or deployments.owner_id in (${runs}))`;
}

export function isAgentInRepositories(ids: RepositoryIds): RawBuilder<boolean> {
  if (ids === undefined) return sql`true`;
  return sql`agents.deployment_id in (select id from deployments where ${isDeploymentInRepositories(ids)})`;
}
