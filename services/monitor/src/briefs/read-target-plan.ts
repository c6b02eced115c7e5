/** The plan is what the branch of the steps has, because people can change it before and after its merge. */
import { councils } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type DocumentKind, type Documents, FILE_NAMES, readPlan } from '@whoosh/plans';
import { type Kysely } from 'kysely';
import { type MergedPlan } from './domain/facts.ts';
import { type BriefContext } from './parts.ts';
import { findPlan, savePlan, type StoredPlan } from './store.ts';

type Place = Pick<MergedPlan, 'folder' | 'planPath'>;

/** Reads each commit once. */
export async function readTargetPlan(
  db: Kysely<DB>,
  context: BriefContext,
  merged: MergedPlan,
  commit: string,
): Promise<StoredPlan> {
  const stored = await findPlan(db, context.due);
  if (stored.commit === commit) return stored;
  const { plan, problems } = readPlan(await readDocuments(context, merged, commit));
  const texts = problems.map(({ kind, text }) => `${merged.folder}/${FILE_NAMES[kind][0]}: ${text}`);
  if (texts.length === 0 && plan.steps.length === 0) texts.push(`${merged.folder} has no plan with steps.`);
  const read =
    texts.length === 0
      ? { commit, plan, problem: null }
      : { commit, plan: stored.plan, problem: texts.join('\n') };
  await savePlan(db, context.due, read);
  return read;
}

export async function readDocuments(
  { remote }: Pick<BriefContext, 'remote'>,
  { folder, planPath }: Place,
  commit: string,
): Promise<Documents> {
  const read = async (kind: DocumentKind): Promise<string | undefined> => {
    const paths = FILE_NAMES[kind].map((name) => `${folder}/${name}`);
    // An outside agent may have chosen another extension.
    if (kind === 'scaffold_plan' && planPath !== null && !paths.includes(planPath)) paths.push(planPath);
    for (const path of paths) {
      const text = await remote.branches.findFile(path, commit);
      if (text !== undefined) return text;
    }
    return undefined;
  };
  const texts = councils.ARTIFACT_KINDS.map(async (kind) => [kind, await read(kind)] as const);
  return Object.fromEntries(await Promise.all(texts));
}
