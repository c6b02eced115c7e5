/** The columns `briefs.tested` and `briefs.test_run`. Only the reconciliation of the brief writes them. */
import { type Connection } from '@whoosh/db';
import { type Plan, PLANS_FOLDER } from '@whoosh/repository-rules/plans';
import { type BriefKey, selectBrief, updateBrief } from '../store.ts';
import { type TestRun } from './domain/test-run.ts';
import { type Tested } from './domain/tested.ts';

export interface TestState {
  readonly tested: Tested | null;
  readonly run: TestRun | null;
}

export async function findTestState(db: Connection, key: BriefKey): Promise<TestState> {
  const row = await selectBrief(db, key).select(['tested', 'test_run']).executeTakeFirstOrThrow();
  // Only `saveTestState` writes these columns.
  return { tested: row.tested as Tested | null, run: row.test_run as TestRun | null };
}

export async function saveTestState(
  db: Connection,
  key: BriefKey,
  { tested, run }: TestState,
): Promise<void> {
  await updateBrief(db, key)
    .set({ tested: tested && JSON.stringify(tested), test_run: run && JSON.stringify(run) })
    .execute();
}

/** Returns undefined while the brief has no plan with tests. */
export async function findTestedPlan(
  db: Connection,
  key: BriefKey,
): Promise<{ readonly plan: Plan; readonly folder: string; readonly tested: Tested | null } | undefined> {
  const row = await selectBrief(db, key).select(['plan', 'folder', 'tested']).executeTakeFirst();
  const plan = (row?.plan ?? null) as Plan | null;
  if (row === undefined || plan === null || plan.tests.length === 0) return undefined;
  return { plan, folder: row.folder ?? PLANS_FOLDER, tested: row.tested as Tested | null };
}
