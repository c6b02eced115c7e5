/** Conditions for the request field `repository_ids`. A deployment belongs to the repository of its task or run, and a pool to none. */
import { isInRepositories } from '@whoosh/db';
import { type RawBuilder, sql } from 'kysely';

type RepositoryIds = readonly string[] | undefined;

export function isDeploymentInRepositories(ids: RepositoryIds): RawBuilder<boolean> {
  return isInRepositories('deployments.repository_id', ids);
}

export function isAgentInRepositories(ids: RepositoryIds): RawBuilder<boolean> {
  if (ids === undefined) return sql`true`;
  return sql`agents.deployment_id in (select id from deployments where ${isDeploymentInRepositories(ids)})`;
}
