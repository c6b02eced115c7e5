/** The plan is what the branch of the steps has, because people can change it before and after its merge. */
import { councils } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import {
  type DocumentKind,
  type Documents,
  FILE_NAMES,
  type Plan,
  readPlan,
} from '@whoosh/repository-rules/plans';
import { type MergedPlan } from './domain/facts.ts';
import { type BriefContext } from './parts.ts';
import { readJudgedSteps } from './progress/read-steps.ts';
import { findPlan, savePlan, type StoredPlan } from './store.ts';

type Place = Pick<MergedPlan, 'folder' | 'planPath'>;

/** Reads each commit once. */
export async function readTargetPlan(
  db: Connection,
  context: BriefContext,
  merged: MergedPlan,
  commit: string,
): Promise<StoredPlan> {
  const stored = await findPlan(db, context.due);
  if (stored.commit === commit) return stored;
  const documents = await readDocuments(context, merged, commit);
  const { plan, problems } = readPlan(documents);
  const texts = problems.map(({ kind, text }) => `${merged.folder}/${FILE_NAMES[kind][0]}: ${text}`);
  if (texts.length === 0 && plan.steps.length === 0) texts.push(`${merged.folder} has no plan with steps.`);
  const valid = texts.length === 0 ? plan : (stored.plan ?? (await findStoredList(db, context, plan)));
  // A numbered list has never needed its file after the merge.
  const isDeletedList = valid?.form === 'list' && documents.scaffold_plan === undefined;
  const read = {
    commit,
    plan: valid,
    problem: texts.length === 0 || isDeletedList ? null : texts.join('\n'),
  };
  await savePlan(db, context.due, read);
  return read;
}

/** An earlier version has stored the steps of a plan, and not the plan. */
async function findStoredList(
  db: Connection,
  { due }: BriefContext,
  { decisions }: Plan,
): Promise<Plan | null> {
  const steps = (await readJudgedSteps(db, due)).map(({ id, title, description, dependsOn, criteria }) => ({
    id,
    title,
    description,
    dependsOn,
    criteria,
  }));
  return steps.length === 0 ? null : { ...readPlan({}).plan, decisions, steps };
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
