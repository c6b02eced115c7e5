/** The end of a brief: its trials, the steps for their gaps, the pull request of its project branch, and the verdict. */
import { type briefs } from '@whoosh/contracts';
import { type Step } from '@whoosh/repository-rules/plans';
import { sha256Hex } from '@whoosh/stdx';
import { WEAKENS_TESTS } from '../admission/domain/step-admission.ts';
import { type ProjectBranch } from '../branch/domain/project-branch.ts';
import { isActive } from '../branch/find-target.ts';
import { readBranch, saveBranch } from '../branch/store.ts';
import { countBriefChanges } from '../brief-text.ts';
import { type BuildFacts, type FinishFacts, type Need, type PlanningFacts } from '../domain/facts.ts';
import { type BriefContext } from '../parts.ts';
import { type JudgedStep } from '../progress/domain/progress.ts';
import { listRefusals } from '../progress/refusal-store.ts';
import { addSteps } from '../steps/add-steps.ts';
import { makeDue } from '../store.ts';
import { collectRequests, type RequestDeps } from './corrections/collect-requests.ts';
import { reportCorrections } from './corrections/report-corrections.ts';
import { describeProduct } from './domain/product.ts';
import { followResult } from './follow-result.ts';
import { type ProductDeps, readProduct } from './read-product.ts';
import { type ResultDeps } from './shown-result.ts';
import { withOpenGaps } from './trial/domain/criteria.ts';
import { decide, type EndFacts, type Verdict } from './trial/domain/decide.ts';
import { basisOf, nextTrial, trialStep } from './trial/domain/trial.ts';
import {
  incompleteNeed,
  judgementNeed,
  openItems,
  UNPLANNED_ITEM,
  unplannedNeed,
} from './trial/domain/verdict-text.ts';
import { followTrial } from './trial/follow-trial.ts';
import { saveTrial } from './trial/store.ts';

export interface FinishDeps extends ResultDeps, RequestDeps, ProductDeps {
  readonly reconcileNow: () => void;
}

type Built = Omit<BuildFacts, 'finish'> & { readonly judged: readonly JudgedStep[] };
type Progress = Verdict | 'early' | 'verifying';

export async function finishBrief(
  deps: FinishDeps,
  context: BriefContext,
  built: Built,
  planning: PlanningFacts,
): Promise<FinishFacts> {
  const { project, steps, criteria: tests, judged } = built;
  const { target } = project;
  const { label, branch: read } = await readBranch(deps.db, context.due);
  const stored = await beginListening(deps, context, read);
  const isEarly = target.isMissing === true || (await takeFeedback(deps, context, built, stored));
  const progress = isEarly ? 'early' : await advance(deps, context, built, { planning, branch: stored });
  const verdict = typeof progress === 'string' ? undefined : progress;
  const criteria = verdict?.criteria ?? withOpenGaps(tests.criteria, steps.steps);
  const { lacksChange = false } = planning;
  const open = verdict === undefined ? [] : [...openItems(verdict), ...(lacksChange ? [UNPLANNED_ITEM] : [])];
  const incomplete = verdict?.isComplete === false ? [incompleteNeed(verdict, target.branch)] : [];
  const state = typeof progress === 'string' ? progress : 'open';
  const refused =
    target.mergesSteps === true && target.isMissing !== true ? await listRefusedSteps(deps, steps.steps) : [];
  const early = { criteria, open, awaitsJudgement: false, result: stored?.result?.view ?? null };
  if (target.isMissing === true || (verdict === undefined && early.result === null))
    return { ...early, state, needs: refused };
  const isComplete = verdict && verdict.isComplete && !lacksChange;
  const { product, branch } = await readProduct(deps, context, {
    project,
    judged,
    branch: stored,
    criteria,
    isComplete,
    amendments: planning.amended,
  });
  const facts = { ...early, product: describeProduct(product) };
  if (branch?.state === 'open') {
    const followed = await followResult(deps, context, {
      branch,
      verdict: verdict && lacksChange ? { ...verdict, isComplete: false } : verdict,
      result: { criteria, open, tested_commit: tests.testedCommit, steps: steps.steps },
      product,
      reviewers: [
        ...(label?.state === 'granted' ? [label.by] : []),
        ...judged.flatMap(({ marks }) => marks.correction?.by ?? []),
      ],
    });
    if (followed === 'merged') {
      await repeatNow(deps, context);
      return { ...facts, state: 'verifying', needs: [] };
    }
    const shown = { ...facts, result: followed.view, product: describeProduct(followed.product ?? product) };
    if (followed.repair !== undefined) {
      await addSteps(deps.db, project.merged.councilId, [followed.repair]);
      await repeatNow(deps, context);
      return { ...shown, state: 'early', needs: [] };
    }
    const unplanned = verdict?.isComplete === true && lacksChange ? [unplannedNeed(verdict, false)] : [];
    const needs = [...followed.needs, ...incomplete, ...unplanned, ...refused];
    // A failure of CI waits for the other jobs, and needs no person meanwhile.
    const isWaiting = state === 'open' && needs.length === 0 && followed.view?.checks === 'failure';
    return { ...shown, state: isWaiting ? 'verifying' : state, needs, dueAt: followed.dueAt };
  }
  if (verdict?.isComplete !== true) return { ...facts, state, needs: incomplete };
  if (lacksChange) return { ...facts, state, awaitsJudgement: true, needs: [unplannedNeed(verdict, true)] };
  if (criteria.every(({ status }) => status === 'passed'))
    return { ...facts, state: planning.hasFailed === true ? 'verifying' : 'verified', needs: [] };
  return { ...facts, state, awaitsJudgement: true, needs: [judgementNeed(verdict)] };
}

/** What people wrote on a result under an earlier release starts nothing after the update. */
async function beginListening(
  { db, forge, clock }: FinishDeps,
  { due }: BriefContext,
  branch: ProjectBranch | null,
): Promise<ProjectBranch | null> {
  if (branch?.result === undefined || branch.result.feedbackSince !== undefined) return branch;
  const listening = { ...branch, result: { ...branch.result, feedbackSince: forge.time ?? clock.now() } };
  await saveBranch(db, due, listening);
  return listening;
}

/** Returns whether the feedback on the result has caused work that the facts of this reconciliation lack. */
async function takeFeedback(
  deps: FinishDeps,
  context: BriefContext,
  { project, judged: steps }: Built,
  branch: ProjectBranch | null,
): Promise<boolean> {
  if (branch?.result === undefined || !isActive(context)) return false;
  const { view, feedbackSince: since = 0 } = branch.result;
  const result = { number: view.number, since, councilId: project.merged.councilId, steps };
  const hasAsked = await reportCorrections(deps, context, steps, project.merged.folder);
  const hasAdded =
    branch.state === 'open' && view.state !== 'closed' && (await collectRequests(deps, context, result));
  if (hasAsked || hasAdded) await repeatNow(deps, context);
  return hasAsked || hasAdded;
}

/** Starts what is next, or returns the verdict. */
async function advance(
  deps: FinishDeps,
  context: BriefContext,
  { project: { plan, target, merged }, steps: { steps }, criteria: tests }: Built,
  { planning, branch }: { readonly planning: PlanningFacts; readonly branch: ProjectBranch | null },
): Promise<Progress> {
  const { db, clock } = deps;
  const add = async (kind: 'gap' | 'trial', added: readonly Step[]): Promise<void> => {
    await addSteps(
      db,
      merged.councilId,
      added.map((step) => ({ ...step, kind })),
    );
    await repeatNow(deps, context);
  };
  const basis = basisOf(plan, steps, branch, await countBriefChanges(db, context.due));
  const trial = await followTrial(db, context, steps, basis);
  // The monitor has stopped between storing the trial and adding its step.
  if (trial !== null && isActive(context) && !steps.some(({ id }) => id === trial.stepId))
    await add('trial', [trialStep(trial)]);
  const decision = decide({
    plan,
    steps,
    tests,
    isTested: plan.tests.length === 0 || tests.testedCommit === target.commit,
    basis,
    trial,
    isAmending: planning.amendment !== null || planning.activity !== null,
    isActive: isActive(context),
    commit: target.commit,
    ...readMerge(branch),
  });
  if (decision.next === 'wait') return decision.state;
  if (decision.next === 'verdict') return decision.verdict;
  if (decision.next === 'gaps') {
    await add('gap', decision.steps);
    return 'early';
  }
  const next = nextTrial(trial, { cause: decision.cause, basis, at: clock.now() });
  await saveTrial(db, context.due, next);
  await add('trial', [trialStep(next)]);
  return 'verifying';
}

function readMerge(branch: ProjectBranch | null): Pick<EndFacts, 'mergeCommit' | 'accepted'> {
  const { result } = branch ?? {};
  if (result?.merge === undefined) return { mergeCommit: undefined, accepted: undefined };
  const evidence = `${result.merge.by ?? 'A person'} has accepted it by merging pull request ${result.view.number}.`;
  return { mergeCommit: result.merge.commit ?? undefined, accepted: { texts: result.toJudge, evidence } };
}

async function listRefusedSteps({ db }: FinishDeps, steps: readonly briefs.StepView[]): Promise<Need[]> {
  const ready = steps.filter(
    ({ status, pull_request: pull }) => status === 'in_review' && pull?.state === 'open',
  );
  const refusals = await listRefusals(
    db,
    ready.flatMap(({ task_id: id }) => id ?? []),
  );
  return ready.flatMap(({ issue, task_id: id, pull_request: pull }) => {
    const refusal = refusals.get(id ?? '');
    if (refusal === undefined || pull === null) return [];
    const remedy = refusal === WEAKENS_TESTS ? '' : ' Remove the cause, or merge it yourself.';
    return {
      key: `merge_step_${pull.number}_${sha256Hex(refusal).slice(0, 8)}`,
      text: `**WHOOSH does not merge #${pull.number}** for the step #${issue}, because ${refusal}.${remedy}`,
    };
  });
}

async function repeatNow({ db, clock, reconcileNow }: FinishDeps, { due }: BriefContext): Promise<void> {
  await makeDue(db, due, clock.now());
  reconcileNow();
}
