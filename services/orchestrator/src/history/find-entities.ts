import { type Database, isInRepositories } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { isAgentInRepositories, isDeploymentInRepositories } from '../repositories/in-repositories.ts';

/**
 * Finds an agent, deployment, assignment or scaling operation by its id, for its history. A task, council, team or scaling operation has
 * deployments, and each of them has an agent.
 */
export function findEntities(db: Kysely<Database>) {
  return async (id: string, repositoryIds?: readonly string[]) => {
    const deployments = await db
      .selectFrom('deployments')
      .select(['id', 'agent_id as name'])
      .where((where) =>
        where.or([where('id', '=', id), where('owner_id', '=', id), where('task_id', '=', id)]),
      )
      .where(isDeploymentInRepositories(repositoryIds))
      .execute();
    const names = deployments.map(({ name }) => name);
    const agents = await db
      .selectFrom('agents')
      .select(['id', 'agent_id as name'])
      .where((where) =>
        where.or([where('id', '=', id), ...(names.length > 0 ? [where('agent_id', 'in', names)] : [])]),
      )
      .where(isAgentInRepositories(repositoryIds))
      .execute();
    const assignments = await db
      .selectFrom('assignments')
      .select(['id', 'id as name'])
      .where((where) => where.or([where('id', '=', id), where('task_id', '=', id)]))
      .where(isInRepositories('assignments.repository_id', repositoryIds))
      .execute();
    if (repositoryIds !== undefined) return [...deployments, ...agents, ...assignments];
    const operations = await db
      .selectFrom('scaling_operations')
      .select(['id', 'role as name'])
      .where('id', '=', id)
      .execute();
    return [...deployments, ...agents, ...assignments, ...operations];
  };
}
