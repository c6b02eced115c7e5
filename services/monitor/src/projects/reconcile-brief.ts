import { type DB } from '@whoosh/db';
import { type Forge } from '@whoosh/forge';
import { type Clock, type Instant } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { OPEN_INTERVAL_MS } from '../base/domain/planned-time.ts';
import { TaskStore } from '../tasks/store.ts';
import { type BriefFacts } from './domain/facts.ts';
import { type BriefContext, type Parts } from './parts.ts';
import { readTargetPlan } from './read-target-plan.ts';
import { type DueBrief } from './store.ts';

export interface BriefDeps {
  readonly db: Kysely<DB>;
  readonly forge: Forge;
  readonly clock: Clock;
  readonly createsIssues: boolean;
  readonly parts: Parts;
}

/** Moves a brief as far as it can go. Returns when to reconcile again; null waits for a hint. */
export async function reconcileBrief(deps: BriefDeps, due: DueBrief): Promise<Instant | null> {
  const task = await new TaskStore().get(deps.db, due.taskId);
  const context = { due, task, remote: deps.forge.repository(due.giteaId) };
  await deps.parts.followLabel(context);
  const facts = { ...(await reconcileParts(deps, context)), label: await deps.parts.describeLabel(context) };
  if (!(await deps.parts.show(context, facts))) return null;
  const { planning, build } = facts;
  const parts = [planning, build?.project.target, build?.steps, build?.criteria, build?.finish];
  return Math.min(deps.clock.now() + OPEN_INTERVAL_MS, ...parts.flatMap((part) => part?.dueAt ?? []));
}

async function reconcileParts(
  { db, parts, createsIssues }: BriefDeps,
  context: BriefContext,
): Promise<BriefFacts> {
  const planning = await parts.plan(context);
  const { merged } = planning;
  if (merged === null || !createsIssues) return { planning, planProblem: null, build: null };
  const target = await parts.findTarget(context, merged);
  const { plan, problem: planProblem } = await readTargetPlan(db, context, merged, target.commit);
  if (plan === null) return { planning, planProblem, build: null };
  const project = { merged, target, plan };
  const steps = await parts.runSteps(context, project, planning);
  const criteria = await parts.testCriteria(context, project, steps);
  const finish = await parts.finish(context, { project, steps, criteria }, planning);
  return { planning, planProblem, build: { project, steps, criteria, finish } };
}
