import { type agents, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { isRepository } from '@whoosh/outbox/entities';
import { type Kysely } from 'kysely';

type Call = typeof agents.listAgentRepositories;

/** The gateway asks this before it shows a transcript to a caller who is limited to repositories. */
export function listAgentRepositories(db: Kysely<DB>) {
  return async ({ agent_id: agentId }: RequestOf<Call>): Promise<ReplyOf<Call>> => {
    const deployed = await db
      .selectFrom('deployments')
      .select('repository_id as id')
      .where('deployments.agent_id', '=', agentId)
      .executeTakeFirst();
    if (isRepository(deployed?.id)) return { deployed_for: deployed.id, assigned_to: [] };
    const assigned = await db
      .selectFrom('assignments')
      .select('repository_id as id')
      .distinct()
      .where('assignments.agent_id', '=', agentId)
      .execute();
    return { deployed_for: null, assigned_to: assigned.map(({ id }) => id).filter(isRepository) };
  };
}
