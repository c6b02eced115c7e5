/** Commits what a further council has ratified. Each step looks first, so it can be repeated after a crash. */
import { RULES_FILE } from '@whoosh/agent-profiles';
import { councils } from '@whoosh/contracts';
import { planFiles, readPlan } from '@whoosh/repository-rules/plans';
import { maskSecrets } from '@whoosh/stdx';
import { findOwnPull } from '../../pull-requests/find-own-pull.ts';
import { readDocuments } from '../read-target-plan.ts';
import { describeAgain, openPull } from './describe-pull.ts';
import {
  amendmentBranch,
  type Files,
  findPlanPath,
  kindOfFile,
  type PlanChanges,
  planChanges,
} from './domain/plan-files.ts';
import { type FurtherCouncil, isOpen, type PlanPull } from './domain/planning.ts';
import { type Outcome, reasonQuotes } from './domain/replies.ts';
import { withFollowed } from './domain/accepted-comments.ts';
import { followPull, readSoon } from './follow-pull.ts';
import { type CouncilResult, writeAnswers } from './read-council.ts';
import { type Run } from './run.ts';
import { listOpenReviewItems, settleReviewItems } from './store.ts';

type Completed = CouncilResult & FurtherCouncil & { readonly councilId: string };
/** Why the result is not published. */
type Obstacle = { readonly conflicts: readonly string[] } | { readonly ended: PlanPull };

export async function publishRevision(
  run: Run,
  council: Completed,
  known: PlanPull,
): Promise<Obstacle | undefined> {
  const { due, record, remote } = run;
  const pull = await followPull(run, known);
  let stored = record.findPull(council.pull) ?? known;
  if (pull === undefined || stored.view.state === 'closed') return { ended: stored };
  // A person can have merged the new commit while the monitor was down.
  let tip = pull.mergeCommit ?? pull.headCommit;
  if (isOpen(stored)) tip = (await remote.branches.findCommit(stored.branch)) ?? pull.headCommit;
  const { changed, removed, conflicts, commit, planPath } = await compare(run, council, stored, tip);
  if (commit !== undefined) {
    if (!isOpen(stored)) return { ended: stored };
    if (conflicts.length > 0) return { conflicts };
    const message = `Revise the plan of the council for #${due.issue}`;
    await remote.branches.commit(stored.branch, { ...commit, message, basedOn: tip });
    tip = (await remote.branches.findCommit(stored.branch)) ?? tip;
  }
  // Only a new version asks for a new review, and ends the objections of optional members who have no seat in this council.
  const isNew = changed.length > 0;
  const standing = isNew ? [] : stored.objections.filter(({ isVote }) => !isVote);
  const objections = [
    ...council.objections,
    ...standing.filter(({ role }) => council.objections.every((one) => one.role !== role)),
  ];
  stored = {
    ...stored,
    planPath,
    objections,
    ...(isNew && { planNumber: council.request.plan_number }),
    ...(council.tried && { tried: council.tried }),
  };
  if (isOpen(stored)) stored = await describeAgain(run, stored, pull, tip);
  return conclude(
    run,
    council,
    stored,
    changed.length === 0 ? { type: 'unchanged' } : { type: 'revised', commit: tip, removed },
  );
}

/** @param target the branch that gets the steps */
export async function publishAmendment(
  run: Run,
  council: Completed,
  target: string,
): Promise<Obstacle | undefined> {
  const { due, forge, kickoff, remote, task } = run;
  const branch = amendmentBranch(due, council.request.plan_number, task.branchPrefix);
  const known = await findOwnPull(forge, remote, { baseBranch: target, branch });
  const baseBranch = known?.baseBranch ?? target;
  const place = { baseBranch, planPath: kickoff?.planPath ?? null };
  const { conflicts, commit, planPath } = await compare(run, council, place, baseBranch);
  if (known === undefined && !(await remote.branches.exists(branch))) {
    if (commit === undefined) return conclude(run, council, undefined, { type: 'unchanged' });
    if (conflicts.length > 0) return { conflicts };
    await remote.branches.create(branch, baseBranch, {
      ...commit,
      message: `Amend the plan of the council for #${due.issue}`,
    });
  }
  const points = await listOpenReviewItems(run.db, due);
  const reasons = reasonQuotes(
    points
      .filter(({ point }) => point <= run.record.state.lastPoint)
      .map((each) => ({ ...each, body: maskSecrets(each.body, run.tokens()) })),
  );
  const { objections, tried } = council;
  const pull = await openPull(run, { branch, baseBranch, planPath, objections, tried, reasons }, known);
  await conclude(run, council, pull, { type: 'amended' });
  if (known !== undefined) await readSoon(run, pull);
  return undefined;
}

async function conclude(
  run: Run,
  { councilId }: Completed,
  pull: PlanPull | undefined,
  outcome: Outcome,
): Promise<undefined> {
  const { clock, due, record } = run;
  const { answered, followed } = await writeAnswers(run, councilId, pull?.view.number ?? null, outcome);
  const patch = {
    council: null,
    unplanned: null,
    ...(pull && { pulls: record.withPull(withFollowed(pull, followed)) }),
  };
  await record.change(patch, (trx) => settleReviewItems(trx, due, answered, clock.now()));
  return undefined;
}

/** Compares the result with the files that the council began with, and with those at `ref`. A document that it lacks stays as it is. */
async function compare(
  run: Run,
  { documents, commit }: Completed,
  { baseBranch, planPath }: Pick<PlanPull, 'baseBranch' | 'planPath'>,
  ref: string,
): Promise<PlanChanges & Pick<PlanPull, 'planPath'>> {
  const { folder } = run;
  const { branches } = run.remote;
  const kinds = councils.ARTIFACT_KINDS.filter((kind) => documents[kind] !== undefined);
  const wanted = planFiles(folder, documents);
  // The file follows the plan only while it is the council's own proposal.
  const proposed = readPlan(await readDocuments(run, { folder, planPath }, commit)).plan.rulesFile;
  const ownsRules =
    kinds.includes('scaffold_plan') &&
    (await branches.findFile(RULES_FILE, baseBranch)) === undefined &&
    (await branches.findFile(RULES_FILE, commit)) === (proposed ?? undefined);
  const { rulesFile } = readPlan(documents).plan;
  if (ownsRules && rulesFile !== null) wanted.push({ path: RULES_FILE, content: rulesFile });
  const read = async (at: string): Promise<Files> => {
    const paths = (await branches.listFiles(folder, at)).filter(
      (path) => kindOfFile(folder, path, kinds) !== undefined,
    );
    const texts = [...paths, ...(ownsRules ? [RULES_FILE] : [])].map(async (path) => {
      const text = await branches.findFile(path, at);
      return text === undefined ? [] : [[path, text] as const];
    });
    return new Map((await Promise.all(texts)).flat());
  };
  const before = await read(commit);
  return {
    ...planChanges(before, ref === commit ? before : await read(ref), wanted),
    planPath:
      findPlanPath(
        folder,
        wanted.map(({ path }) => path),
      ) ?? planPath,
  };
}
