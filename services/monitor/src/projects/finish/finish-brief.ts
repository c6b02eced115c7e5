/** The end of a brief: its trials, the steps for their gaps, the pull request of its project branch, and the verdict. */
import { type briefs } from '@whoosh/contracts';
import { type Step } from '@whoosh/repository-rules/plans';
import { sha256Hex } from '@whoosh/stdx';
import { type ProjectBranch } from '../branch/domain/project-branch.ts';
import { isActive } from '../branch/find-target.ts';
import { readBranch } from '../branch/store.ts';
import { countBriefChanges } from '../brief-text.ts';
import { type BuildFacts, type FinishFacts, type Need, type PlanningFacts } from '../domain/facts.ts';
import { type BriefContext } from '../parts.ts';
import { listRefusals } from '../progress/refusal-store.ts';
import { addSteps } from '../steps/add-steps.ts';
import { makeDue } from '../store.ts';
import { builtText, remarksText, resultBody } from './domain/result-pull.ts';
import { followResult, type ResultDeps } from './follow-result.ts';
import { readLastFindings } from './remark-store.ts';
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

export interface FinishDeps extends ResultDeps {
  readonly reconcileNow: () => void;
}

type Built = Omit<BuildFacts, 'finish'>;
type Progress = Verdict | 'early' | 'verifying';

export async function finishBrief(
  deps: FinishDeps,
  context: BriefContext,
  built: Built,
  planning: PlanningFacts,
): Promise<FinishFacts> {
  const { project, steps, criteria: tests } = built;
  const { target } = project;
  const { label, branch } = await readBranch(deps.db, context.due);
  const progress =
    target.isMissing === true ? 'early' : await advance(deps, context, built, { planning, branch });
  const verdict = typeof progress === 'string' ? undefined : progress;
  const criteria = verdict?.criteria ?? withOpenGaps(tests.criteria, steps.steps);
  const { lacksChange = false } = planning;
  const open = verdict === undefined ? [] : [...openItems(verdict), ...(lacksChange ? [UNPLANNED_ITEM] : [])];
  const incomplete = verdict?.isComplete === false ? [incompleteNeed(verdict, target.branch)] : [];
  const facts = { criteria, open, awaitsJudgement: false, result: branch?.result?.view ?? null };
  const state = typeof progress === 'string' ? progress : 'open';
  if (branch?.state === 'open' && target.isMissing !== true) {
    const result = { criteria, open, tested_commit: tests.testedCommit };
    const starter = label?.state === 'granted' ? label.by : undefined;
    const findings = await readLastFindings(
      deps.db,
      steps.steps.flatMap(({ task_id: id }) => id ?? []),
    );
    const followed = await followResult(deps, context, {
      branch,
      commit: target.commit,
      verdict: verdict && lacksChange ? { ...verdict, isComplete: false } : verdict,
      result,
      built: resultBody(builtText(project.plan.summary, steps.steps), remarksText(steps.steps, findings)),
      starter,
    });
    if (followed === 'merged') {
      await repeatNow(deps, context);
      return { ...facts, state: 'verifying', needs: [] };
    }
    const refused = target.mergesSteps === true ? await listRefusedSteps(deps, steps.steps) : [];
    const unplanned = verdict?.isComplete === true && lacksChange ? [unplannedNeed(verdict, false)] : [];
    const needs = [...followed.needs, ...incomplete, ...unplanned, ...refused];
    return { ...facts, state, needs, result: followed.view, dueAt: followed.dueAt };
  }
  if (verdict?.isComplete !== true) return { ...facts, state, needs: incomplete };
  if (lacksChange) return { ...facts, state, awaitsJudgement: true, needs: [unplannedNeed(verdict, true)] };
  if (criteria.every(({ status }) => status === 'passed'))
    return { ...facts, state: planning.hasFailed === true ? 'verifying' : 'verified', needs: [] };
  return { ...facts, state, awaitsJudgement: true, needs: [judgementNeed(verdict)] };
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
  return ready.flatMap(({ step, task_id: id, pull_request: pull }) => {
    const refusal = refusals.get(id ?? '');
    if (refusal === undefined || pull === null) return [];
    return {
      key: `merge_step_${pull.number}_${sha256Hex(refusal).slice(0, 8)}`,
      text: `**WHOOSH does not merge #${pull.number}** (step ${step}), because ${refusal}. Remove the cause, or merge it yourself.`,
    };
  });
}

async function repeatNow({ db, clock, reconcileNow }: FinishDeps, { due }: BriefContext): Promise<void> {
  await makeDue(db, due, clock.now());
  reconcileNow();
}
