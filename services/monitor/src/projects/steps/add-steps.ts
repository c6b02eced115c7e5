import { type Connection } from '@whoosh/db';
import { jsonText } from '@whoosh/outbox';
import { type Marks, type StepDefinition } from '../progress/domain/step.ts';
import { definitionColumns } from './store.ts';

export type NewStep = Omit<StepDefinition, 'dependsOn'> &
  Partial<Pick<StepDefinition, 'dependsOn'>> &
  Pick<Marks, 'correction'>;

/**
 * Adds the steps that the brief does not have yet, by kind and id. The next reconciliation of the steps gives them their issues and starts
 * them. Returns how many are new.
 *
 * @param councilId as in `MergedPlan`
 */
export async function addSteps(
  db: Connection,
  councilId: string,
  steps: readonly NewStep[],
): Promise<number> {
  const known = await db
    .selectFrom('kickoff_steps')
    .select(['step', 'step_id', 'kind'])
    .where('council_id', '=', councilId)
    .execute();
  const last = Math.max(0, ...known.map(({ step }) => step));
  const rows = steps
    .filter(
      ({ id, kind }) => !known.some((row) => row.kind === kind && (row.step_id ?? `${row.step}`) === id),
    )
    .map((step, index) => ({
      council_id: councilId,
      step: last + index + 1,
      marks: jsonText({ correction: step.correction }),
      ...definitionColumns({ dependsOn: [], ...step }),
    }));
  if (rows.length > 0) await db.insertInto('kickoff_steps').values(rows).execute();
  return rows.length;
}
