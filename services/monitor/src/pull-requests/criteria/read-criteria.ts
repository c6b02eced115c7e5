/** Compares the head of a step with what its project demands now. */
import { type PullRequest } from '@whoosh/forge';
import { isPlanFile } from '@whoosh/repository-rules/plans';
import { isoTime } from '@whoosh/stdx';
import { type NewFeedback } from '../../tasks/domain/feedback.ts';
import { listSources } from '../../tasks/feedback-store.ts';
import { repairState } from '../ci/domain/failed-checks.ts';
import { feedbackOfCriteria } from '../domain/criteria-text.ts';
import { isDone, type StepCriteria } from '../domain/evidence.ts';
import { type LaterHead } from '../domain/later-head.ts';
import { newlyUnmet, type Demands } from '../domain/step-criteria.ts';
import { type PublishDeps, type PullContext } from '../pull-context.ts';
import { readGuards } from './read-guards.ts';

interface Head {
  readonly pull: PullRequest;
  readonly later: LaterHead | undefined;
  /** It must have been read before this call asks Gitea for the base. Undefined when the plan has no tests. */
  readonly demands: Demands | undefined;
}

/** A pull request that changes more is a draft anyway. */
const PLAN_FILES_KEPT_MAX = 200;

/** `found` is the feedback for the agent. Both are empty when the task is no step. */
export async function readCriteria(
  { db, clock }: PublishDeps,
  context: PullContext,
  { pull, later, demands }: Head,
): Promise<{ readonly criteria?: StepCriteria; readonly found: readonly NewFeedback[] }> {
  const { task, due, results: rounds } = context;
  if (task.step === undefined) return { found: [] };
  const head = pull.headCommit;
  const newest = rounds.findLast(isDone)?.head;
  const submitted = rounds.findLast((round) => round.head === newest && round.acceptance)?.acceptance;
  const told = (submitted ?? []).flatMap((result) => (result.is_required === true ? result.criterion : []));
  const met = (submitted ?? []).flatMap((result) => (result.status === 'passed' ? result.criterion : []));
  const isOfRound = head === newest && later?.renewal === undefined;
  const isRunning = !isOfRound && later?.checks === undefined;
  const tested = new Set(demands?.order.tests.map(({ criterion }) => criterion));
  const outcome = (isOfRound ? submitted : later?.acceptance)?.filter(({ criterion }) =>
    tested.has(criterion),
  );
  const results = isRunning ? 'running' : (outcome ?? 'missing');
  const planFiles = await readPlanFiles(context, pull, isRunning);
  // A step can amend a finished project. The agent host commits that only with the line of a maintainer.
  const guards = planFiles.length === 0 ? [] : await readGuards(db, due);
  const criteria: StepCriteria = {
    count: demands?.criteria.length ?? 0,
    own: demands?.own.filter((id) => tested.has(id)) ?? [],
    required: await readRequired(context, pull, {
      required: demands?.order.required ?? [],
      known: [...told, ...met],
      results,
    }),
    results,
    planFiles: planFiles.filter((path) => !guards.some(({ folder }) => path.startsWith(`${folder}/`))),
  };
  const feedback = feedbackOfCriteria(
    criteria,
    { head, told: head === newest ? told : [] },
    isoTime(clock.now()),
  );
  if (feedback === undefined || task.status !== 'in_review') return { criteria, found: [] };
  const state = repairState(head, await listSources(db, due), head === newest);
  return { criteria, found: state === 'due' ? [feedback] : [] };
}

/** What a head had to meet or has met stays required of the later ones, as long as the project demands it. */
async function readRequired(
  { remote, shown }: PullContext,
  { headCommit, baseBranch }: PullRequest,
  {
    required,
    known,
    results,
  }: Pick<StepCriteria, 'required' | 'results'> & { readonly known: readonly string[] },
): Promise<readonly string[]> {
  const { required: earlier = [], behind } = shown.value.criteria ?? {};
  const added = newlyUnmet(required, [...known, ...earlier], results);
  if (added.length === 0) return required;
  const cacheKey = `${headCommit} ${baseBranch}`;
  if (behind !== cacheKey) {
    const base = await remote.branches.findCommit(baseBranch);
    const isBehind = base !== undefined && (await remote.merging.listCommits(base, headCommit, 1)).length > 0;
    await shown.save({
      criteria: isBehind ? { required: earlier, behind: cacheKey } : { required: [...earlier, ...added] },
    });
    if (!isBehind) return required;
  }
  return required.filter((id) => !added.includes(id));
}

/** The agent host holds such changes back, but a person or another agent can push them. Gitea updates the list a moment after a push. */
async function readPlanFiles(
  { remote, shown, team, task }: PullContext,
  { number, headCommit, baseBranch }: PullRequest,
  isRunning: boolean,
): Promise<readonly string[]> {
  const cacheKey = [headCommit, baseBranch, team.isIdle, isRunning].join(' ');
  if (shown.value.planFiles?.cacheKey === cacheKey) return shown.value.planFiles.paths;
  const changed = (await remote.pulls.listFiles(number))
    .flatMap(({ path, previousPath }) => [previousPath ?? [], path].flat())
    .filter(isPlanFile);
  // A step that merges the base of its project brings the plans of other projects along.
  const merged = task.step?.merges;
  const paths: string[] = [];
  for (const path of changed) {
    const read = (ref: string) => remote.branches.findFile(path, ref);
    if (merged === undefined || (await read(merged)) !== (await read(headCommit))) paths.push(path);
    if (paths.length === PLAN_FILES_KEPT_MAX) break;
  }
  await shown.save({ planFiles: { cacheKey, paths } });
  return paths;
}
