/** Reconciles the kickoff of a council with Gitea: opens its pull request, and starts the steps of the plan after the merge. */
import { type PullRequest } from '@whoosh/forge';
import { inTraceOf } from '@whoosh/outbox';
import { type Instant } from '@whoosh/stdx';
import { findOwnIssues } from '../intake/triggers/find-own-issues.ts';
import { setChorusLabel } from '../intake/triggers/set-chorus-label.ts';
import { type PullState, pullRequestView } from '../pull-requests/domain/pull-request-state.ts';
import { findOwnPull } from '../pull-requests/find-own-pull.ts';
import { WORK_LABEL } from '../repositories/domain/labels.ts';
import { OPEN_INTERVAL_MS } from '../shared/domain/planned-time.ts';
import { currentStep, kickoffComment, progressComment } from './domain/kickoff.ts';
import { stepIssue, stepMarker, stepsOf } from './domain/plan-steps.ts';
import { hasCodingAgent, type KickoffDeps, openKickoff } from './open-kickoff.ts';
import { type DueKickoff, type StoredStep } from './store.ts';

/** Returns when to reconcile again; null when nothing is left to do. */
export async function reconcileKickoff(deps: KickoffDeps, due: DueKickoff): Promise<Instant | null> {
  const nextAt = await reconcile(deps, due);
  await deps.setStuck(due, null);
  return nextAt;
}

async function reconcile(deps: KickoffDeps, due: DueKickoff): Promise<Instant | null> {
  const { bus, clock, createsIssues, forge, db } = deps;
  const task = { db, service: 'monitor', entityId: due.taskId } as const;
  if (due.mergedAt === null) {
    const remote = forge.repository(due.giteaId);
    const { pulls, branches } = remote;
    const known = due.pullRequest === null ? undefined : await pulls.find(due.pullRequest);
    if (!due.isNewest) {
      const earlier = known ?? (await findOwnPull(forge, remote, due));
      if (earlier?.state === 'open') await pulls.close(earlier.number);
      return null;
    }
    // Before any request to Gitea: during an outage, an administrator could add the first coding agent.
    if (due.pullRequest === null && !(await hasCodingAgent(bus))) return null;
    const pull =
      due.pullRequest === null ? await inTraceOf(task, 'open kickoff', () => openKickoff(deps, due)) : known;
    if (pull === undefined) return null;
    await storePlan(deps, due, { pull, checks: await branches.getChecks(pull.headCommit) });
    const { isMerged } = pull;
    await deps.comments.ensure(due, kickoffComment(pull.number, isMerged));
    // Reopening the pull request is a hint.
    if (!isMerged) return pull.state === 'open' ? clock.now() + OPEN_INTERVAL_MS : null;
    await storeMerge(deps, due, pull);
  }
  if (!createsIssues) return null;
  const isDone = await startNextStep(deps, due);
  return isDone ? null : clock.now() + OPEN_INTERVAL_MS;
}

/** Lets the task of the brief show the pull request, so that people see that it waits for them. */
async function storePlan(
  { writer, taskType, clock }: KickoffDeps,
  { taskId: id, attempt }: DueKickoff,
  state: PullState,
): Promise<void> {
  const pullRequest = pullRequestView(state);
  const input = { type: 'plan', pullRequest, attempt, at: clock.now() } as const;
  await writer.transaction((unit) => unit.change(taskType, { id }, () => input, { by: 'monitor' }));
}

/** Reads the plan from the merge, because people can change it before. */
async function storeMerge(
  { db, forge, kickoffs, clock, createsIssues }: KickoffDeps,
  { councilId, giteaId, planPath, baseBranch }: DueKickoff,
  { mergeCommit: commit }: PullRequest,
): Promise<void> {
  const { branches } = forge.repository(giteaId);
  const isNeeded = createsIssues && planPath !== null;
  const plan = isNeeded ? await branches.findFile(planPath, commit ?? baseBranch) : undefined;
  await kickoffs.merged(db, councilId, stepsOf(plan ?? ''), clock.now());
}

/** Returns true when the issues of all steps are closed. */
async function startNextStep(deps: KickoffDeps, due: DueKickoff): Promise<boolean> {
  const { db, forge, kickoffs, clock } = deps;
  const { councilId, giteaId } = due;
  await createIssues(deps, due, await kickoffs.steps(db, councilId));
  for (;;) {
    const steps = await kickoffs.steps(db, councilId);
    if (steps.length === 0) return true;
    const current = currentStep(steps);
    if (current?.issue === undefined || current.issue === null) {
      await deps.comments.ensure(due, progressComment(steps));
      return current === undefined;
    }
    const issue = await forge.repository(giteaId).issues.find(current.issue);
    const key = { councilId, step: current.step };
    if (issue?.state === 'open') {
      if (!current.isLabelled) await startStep(deps, due, { ...current, issue: current.issue });
      await deps.comments.ensure(due, progressComment(await kickoffs.steps(db, councilId)));
      return false;
    }
    // A deleted issue stops no other step.
    await kickoffs.stepChanged(db, key, 'closed_at', clock.now());
  }
}

/** The row comes first: the trigger check accepts the label only with it. */
async function startStep(
  { db, forge, kickoffs, clock }: KickoffDeps,
  { councilId, giteaId }: DueKickoff,
  { step, issue }: { readonly step: number; readonly issue: number },
): Promise<void> {
  const key = { councilId, step };
  await kickoffs.stepChanged(db, key, 'ordered_at', clock.now());
  await setChorusLabel(forge, { giteaId, issue, label: WORK_LABEL });
  await kickoffs.stepChanged(db, key, 'labelled_at', clock.now());
}

async function createIssues(
  { db, forge, kickoffs }: KickoffDeps,
  due: DueKickoff,
  steps: readonly StoredStep[],
): Promise<void> {
  const missing = steps.filter(({ issue }) => issue === null);
  if (missing.length === 0) return;
  const { councilId, giteaId, issue: brief, baseBranch, defaultBranch, mergedAt } = due;
  const markers = missing.map(({ step }) => stepMarker(councilId, step));
  // In the reconciliation that sees the merge, no issue can exist yet.
  const known =
    mergedAt === null ? undefined : await findOwnIssues(forge, giteaId, { since: mergedAt, markers });
  const context = { councilId, steps: steps.length, brief, planPath: due.planPath ?? '' };
  const { issues } = forge.repository(giteaId);
  const ref = baseBranch === defaultBranch ? '' : baseBranch;
  for (const step of missing) {
    const { number } =
      known?.get(stepMarker(councilId, step.step)) ??
      (await issues.create({ ...stepIssue(step, context), ref }));
    await kickoffs.issueCreated(db, councilId, step.step, number);
  }
}
