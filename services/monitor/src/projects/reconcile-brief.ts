import { type Instant } from '@whoosh/stdx';
import { OPEN_INTERVAL_MS } from '../base/domain/planned-time.ts';
import { type Service } from '../base/service.ts';
import { type CiReader } from '../pull-requests/ci/ci-reader.ts';
import { type ConflictReader } from '../pull-requests/ci/conflict-reader.ts';
import * as taskStore from '../tasks/store.ts';
import { findTarget } from './branch/find-target.ts';
import { describeLabel, followLabel } from './branch/label.ts';
import { type KnownOutcomes } from './criteria/known-outcome.ts';
import { testCriteria } from './criteria/test-criteria.ts';
import { type BriefFacts } from './domain/facts.ts';
import { finishBrief } from './finish/finish-brief.ts';
import { type BriefContext, type PartNeeds } from './parts.ts';
import { planBrief } from './planning/plan-brief.ts';
import { readTargetPlan } from './read-target-plan.ts';
import { show } from './status/show.ts';
import { runSteps } from './steps/run-steps.ts';
import { StepRun } from './steps/step-run.ts';
import { type DueBrief } from './store.ts';

export interface BriefDeps extends Service, PartNeeds {
  readonly known: KnownOutcomes;
  readonly ci: CiReader;
  readonly conflicts: ConflictReader;
}

/** Moves a brief as far as it can go. Returns when to reconcile again; null waits for a hint. */
export async function reconcileBrief(deps: BriefDeps, due: DueBrief): Promise<Instant | null> {
  const task = await taskStore.get(deps.db, due.taskId);
  const context = { due, task, remote: deps.forge.repository(due.giteaId) };
  await followLabel(deps, context);
  const facts = { ...(await reconcileParts(deps, context)), label: await describeLabel(deps.db, context) };
  if (!(await show(deps, context, facts))) return null;
  const { planning, build } = facts;
  const parts = [planning, build?.project.target, build?.steps, build?.criteria, build?.finish];
  return Math.min(deps.clock.now() + OPEN_INTERVAL_MS, ...parts.flatMap((part) => part?.dueAt ?? []));
}

/** Each part looks before it acts, so it can be repeated after a crash at any point. */
async function reconcileParts(deps: BriefDeps, context: BriefContext): Promise<BriefFacts> {
  const planning = await planBrief(deps, context);
  const { merged } = planning;
  if (merged === null || !deps.createsIssues) return { planning, planProblem: null, build: null };
  const target = await findTarget(deps, context, merged);
  const { plan, problem: planProblem } = await readTargetPlan(deps.db, context, merged, target.commit);
  if (plan === null) return { planning, planProblem, build: null };
  const project = { merged, target, plan };
  const run = new StepRun(deps, context, project);
  const steps = await runSteps(run, planning);
  const criteria = await testCriteria(deps, { context, project, steps });
  const finish = await finishBrief(deps, context, { project, steps, criteria, judged: run.steps }, planning);
  return { planning, planProblem, build: { project, steps, criteria, finish } };
}
