import { type WhooshClients } from './running-whoosh.ts';

/** Books $0.25 for the task of an issue, because the built-in agent calls no model. */
export async function addModelCall({ database }: WhooshClients, issue: number): Promise<void> {
  await database.query(
    `insert into model_calls (id, agent_id, task_id, provider, model, status, reserved_cost, cost, reserved_at, settled_at)
     select gen_random_uuid(), 'agent-' || attempt, id, 'anthropic', 'model', 'settled', 250000, 250000, now(), now()
     from tasks where number = $1`,
    [issue],
  );
}
