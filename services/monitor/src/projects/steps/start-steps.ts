/** Starts the steps whose dependencies have ended, as far as the budget allows. */
import { type usage } from '@whoosh/contracts';
import { STEP_RULES } from '@whoosh/contracts/work-kinds';
import { isoTime } from '@whoosh/stdx';
import { WORK_LABEL } from '../../repositories/domain/labels.ts';
import { setChorusLabel } from '../../repositories/issues/set-chorus-label.ts';
import { toReading } from '../../tasks/issue-content.ts';
import { addFeedbackIn } from '../../tasks/store-feedback.ts';
import * as workStore from '../../tasks/work-store.ts';
import { readBudget } from './read-budget.ts';
import { type StepRun, type TrackedStep } from './step-run.ts';
import { saveTime } from './store.ts';

const GO_ON = 'The budget of the project had stopped this work, and allows more now. Finish the work.';

/** Returns the budget when it keeps one of these steps from its work. */
export async function startSteps(
  run: StepRun,
  ready: readonly TrackedStep[],
): Promise<usage.ProjectBudget | 'unknown' | undefined> {
  const stopped = run.tracked.filter(({ next }) => next === 'budget');
  if (ready.length + stopped.length === 0) return undefined;
  const budget = await readBudget(run.deps, run.context.task.id);
  if (budget?.is_used_up === true) return budget;
  await run.each(ready, (step) => startStep(run, step), { atOnce: true });
  if (budget === undefined) return stopped.length > 0 ? 'unknown' : undefined;
  await run.each(stopped, async (step) =>
    STEP_RULES[step.kind].reportsToProject
      ? startStep(run, step)
      : tellAgents(run, step, `budget-${step.work?.result?.round}`, GO_ON),
  );
  return undefined;
}

/** The row comes first: the trigger check accepts the label of WHOOSH's own user only with it. */
async function startStep(run: StepRun, step: TrackedStep): Promise<void> {
  const { db, forge, clock, recordIssue } = run.deps;
  const { giteaId, repositoryId } = run.context.due;
  const { issue, task, work } = step;
  await saveTime(db, step, 'ordered_at', clock.now());
  await setChorusLabel(forge, { giteaId, issue, label: WORK_LABEL });
  // Without a webhook, only the next poll would see the label.
  await (work !== undefined || task.isQuestion ? beginAttempt(run, step) : recordIssue(repositoryId, issue));
  await saveTime(db, step, 'labelled_at', clock.now());
  await run.mark(step, { startedAttempt: task.attempt });
}

/** The label starts nothing on an issue that has it already, or on which agents have worked without it. */
async function beginAttempt({ deps, context }: StepRun, step: TrackedStep): Promise<void> {
  const { writer, taskType, clock, newId } = deps;
  const { due, remote, task: brief } = context;
  const [issue, timeline] = await Promise.all([
    remote.issues.find(step.issue),
    remote.issues.getTimeline(step.issue),
  ]);
  if (issue?.state !== 'open') return deps.recordIssue(due.repositoryId, step.issue);
  const { content, text } = toReading(issue, { ...due, id: due.repositoryId });
  const [by, at] = ['monitor', clock.now()];
  const trigger = {
    kind: 'work',
    refused: null,
    given: { label: WORK_LABEL, entry: timeline.newestEntry, at },
    request: { ...STEP_RULES[step.kind].request, gesture: 'label', by: null },
    text,
    ...(brief.branchPrefix !== undefined && { branchPrefix: brief.branchPrefix }),
  } as const;
  const input = { type: 'gesture', action: 'start', trigger, content, newId: newId(), by, at } as const;
  await writer.transaction(async (unit) => {
    const key = { id: step.task.id };
    if ((await taskType.lock(unit.trx, key))?.attempt === step.task.attempt)
      await unit.change(taskType, key, () => input, { by });
  });
}

/** Gives feedback to the agents of a step, once for each key. It starts a further round, which keeps the work so far. */
export async function tellAgents(
  { deps }: StepRun,
  step: TrackedStep,
  key: string,
  body: string,
): Promise<void> {
  const { writer, taskType, clock } = deps;
  await writer.transaction(async (unit) => {
    const task = await taskType.lock(unit.trx, { id: step.task.id });
    if (task?.attempt !== step.task.attempt) return;
    const feedback = { kind: 'comment', sourceId: key, author: null, body, path: null, line: null } as const;
    await addFeedbackIn(unit, deps, task, [{ ...feedback, createdAt: isoTime(clock.now()) }]);
    // A pull request that is ready becomes a draft again.
    await workStore.dueNow(unit.trx, { taskId: task.id, attempt: task.attempt }, clock.now());
  });
}
