import { type briefs } from '@whoosh/contracts';
import { STEP_RULES } from '@whoosh/contracts/work-kinds';
import { type Connection } from '@whoosh/db';
import { readSteps } from '../progress/read-steps.ts';
import { type BriefKey } from '../store.ts';

/** How far the work is. A trial is no step that a council could plan. */
export async function readProgress(db: Connection, key: BriefKey): Promise<briefs.PlanningInput['steps']> {
  return (await readSteps(db, key))
    .filter(({ kind }) => !STEP_RULES[kind].reportsToProject)
    .map(({ id, title, status, reason }) => ({ id, title, status, reason }));
}
