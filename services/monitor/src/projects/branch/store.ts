/** The columns `project_label` and `project_branch` of `briefs`. Only the reconciliation of a brief writes them. */
import { type project } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { type BriefKey, selectBrief, updateBrief } from '../store.ts';
import { type ProjectBranch, type ProjectLabel } from './domain/project-branch.ts';

export interface StoredBranch {
  readonly label: ProjectLabel | null;
  readonly branch: ProjectBranch | null;
}

export async function readBranch(db: Connection, key: BriefKey): Promise<StoredBranch> {
  const row = await selectBrief(db, key).select(['project_label', 'project_branch']).executeTakeFirst();
  return {
    label: (row?.project_label ?? null) as ProjectLabel | null,
    branch: (row?.project_branch ?? null) as ProjectBranch | null,
  };
}

/** The name of the project branch while it gets the steps and the amendments of this brief. */
export async function findProjectBranch(db: Connection, key: BriefKey): Promise<string | undefined> {
  const { branch } = await readBranch(db, key);
  return branch?.state === 'open' ? branch.name : undefined;
}

export function briefOf(step: project.StepLink): BriefKey {
  return { taskId: step.brief_id, attempt: step.brief_attempt };
}

/** Whether any brief of the repository collects its steps in this branch. */
export async function isProjectBranch(db: Connection, repositoryId: string, name: string): Promise<boolean> {
  const row = await db
    .selectFrom('briefs')
    .innerJoin('tasks', 'tasks.id', 'briefs.task_id')
    .select('briefs.task_id')
    .where('tasks.repository_id', '=', repositoryId)
    .where(sql`briefs.project_branch ->> 'name'`, '=', name)
    .executeTakeFirst();
  return row !== undefined;
}

export async function saveLabel(db: Connection, key: BriefKey, label: ProjectLabel): Promise<void> {
  await updateBrief(db, key)
    .set({ project_label: JSON.stringify(label) })
    .execute();
}

export async function saveBranch(db: Connection, key: BriefKey, branch: ProjectBranch): Promise<void> {
  await updateBrief(db, key)
    .set({ project_branch: JSON.stringify(branch) })
    .execute();
}
