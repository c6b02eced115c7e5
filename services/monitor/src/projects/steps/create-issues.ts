/** Gives each step its issue, and each issue its task. The task tells what people do with the issue, so waiting steps cost no request. */
import { type Issue, type Milestone } from '@whoosh/forge';
import { settleAll } from '@whoosh/lifecycle';
import { canonicalJson } from '@whoosh/stdx';
import { findOwnIssues } from '../../repositories/issues/find-own-issues.ts';
import { toContent } from '../../tasks/issue-content.ts';
import { type JudgedStep } from '../progress/domain/progress.ts';
import { digestsOf, issueText, stepMarker } from './domain/issue-text.ts';
import { ensureMilestone } from './milestone.ts';
import { type StepRun } from './step-run.ts';
import { saveIssue, saveTime } from './store.ts';

export async function createIssues(run: StepRun): Promise<void> {
  const { deps, context, project } = run;
  const missing = run.steps.filter(({ issue, isDropped }) => issue === null && !isDropped);
  if (missing.length === 0) return;
  const [milestone, known] = await settleAll([
    ensureMilestone(run),
    findOwnIssues(deps.forge, context.due.giteaId, {
      since: project.merged.at,
      markers: missing.map(stepMarker),
    }),
  ]);
  await run.each(missing, (step) => createIssue(run, step, milestone, known.get(stepMarker(step))));
}

async function createIssue(
  run: StepRun,
  step: JudgedStep,
  { id }: Milestone,
  known: Issue | undefined,
): Promise<void> {
  const { deps, context, project } = run;
  const [text, ref] = [issueText(step, run.origin), refOf(run)];
  const { number } = known ?? (await context.remote.issues.create({ ...text, ref, milestone: id }));
  // The plan or the target can have changed since an earlier run created the issue.
  if (known !== undefined && (known.body !== text.body || known.title !== text.title || known.ref !== ref))
    await context.remote.issues.update(number, { ...text, ref });
  await run.mark(step, { ...digestsOf(step, project.plan), branch: project.target.branch });
  await saveIssue(deps.db, step, number);
}

/** The branch that an issue names becomes the base of its pull request. */
export function refOf({ context, project: { target } }: StepRun): string {
  return target.branch === context.due.defaultBranch ? '' : target.branch;
}

export async function linkTasks(run: StepRun): Promise<void> {
  const isUnlinked = (step: JudgedStep): boolean =>
    step.task === undefined
      ? step.issue !== null && !step.isGone
      : canonicalJson(step.task.step ?? null) !== canonicalJson(linkOf(run, step));
  await run.each(run.steps.filter(isUnlinked), (step) => linkTask(run, step), { atOnce: true });
}

function linkOf({ context: { due } }: StepRun, { step, kind, marks }: JudgedStep) {
  const { cause, merges } = marks.correction ?? {};
  const correction = { ...(cause && { corrects: cause }), ...(merges !== undefined && { merges }) };
  return { brief_id: due.taskId, brief_attempt: due.attempt, step, kind, ...correction };
}

/** The task can exist already: a person was quick to set the label, or the repository has a task for each issue. */
async function linkTask(run: StepRun, step: JudgedStep): Promise<void> {
  const { db, writer, taskType, clock, newId } = run.deps;
  const { due, remote } = run.context;
  const issue = step.task === undefined ? await remote.issues.find(step.issue ?? 0) : undefined;
  if (step.task === undefined && issue === undefined) return saveTime(db, step, 'closed_at', clock.now());
  const [link, by, at] = [linkOf(run, step), 'monitor', clock.now()];
  await writer.transaction(async (unit) => {
    if (issue !== undefined) {
      const content = toContent(issue, { ...due, id: due.repositoryId });
      const seen = { type: 'seen', content, trigger: undefined, chorusLabelsOnly: false } as const;
      if (await unit.create(taskType, { ...seen, step: link, newId: newId(), by, at }, { by })) return;
    }
    const key = { sourceType: 'gitea', externalId: `${due.giteaId}#${step.issue}` };
    const change = { type: 'project', patch: { step: link }, reason: 'it is a step of a brief', at } as const;
    await unit.change(taskType, key, ({ attempt }) => ({ ...change, attempt }), { by });
  });
}
