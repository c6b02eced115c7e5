import { type agents, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';

type Call = typeof agents.listAgentRepositories;

/** The gateway asks this before it shows a transcript to a caller who is limited to repositories. */
export function listAgentRepositories(db: Kysely<DB>) {
  return async ({ agent_id: agentId }: RequestOf<Call>): Promise<ReplyOf<Call>> => {
    const deployed = await db
      .selectFrom('deployments')
      .leftJoin('tasks', 'tasks.id', 'deployments.task_id')
      .leftJoin('environment_runs as runs', 'runs.id', 'deployments.owner_id')
      .select(({ fn }) => fn.coalesce('tasks.repository_id', 'runs.repository_id').as('id'))
      .where('deployments.agent_id', '=', agentId)
      .executeTakeFirst();
    if (deployed?.id != null) return { deployed_for: deployed.id, assigned_to: [] };
    const assigned = await db
      .selectFrom('assignments')
      .innerJoin('tasks', 'tasks.id', 'assignments.task_id')
      .select('tasks.repository_id as id')
      .distinct()
      .where('assignments.agent_id', '=', agentId)
      .execute();
    return { deployed_for: null, assigned_to: assigned.flatMap(({ id }) => id ?? []) };
  };
}
