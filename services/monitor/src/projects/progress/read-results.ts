/** What the agents of a brief's steps have submitted, and what people have told them. */
import { STEP_RULES } from '@whoosh/contracts/work-kinds';
import { type Connection } from '@whoosh/db';
import * as workStore from '../../tasks/work-store.ts';
import { type JudgedStep } from './domain/progress.ts';
import { type StepResults } from './domain/remarks.ts';

/** Returns the merged steps and the trials. A step that a person has done has no results. */
export async function readStepResults(db: Connection, steps: readonly JudgedStep[]): Promise<StepResults[]> {
  const ended = steps.flatMap(({ kind, status, issue, task, work, merged, marks }) => {
    const isTrial = STEP_RULES[kind].reportsToProject;
    const number = isTrial ? issue : (merged?.pullRequest?.number ?? marks.mergedByPerson);
    if (task === undefined || number == null || (!isTrial && status !== 'merged')) return [];
    return {
      number,
      isTrial,
      isMerge: marks.correction?.merges !== undefined,
      key: { taskId: task.id, attempt: (isTrial ? work : merged)?.attempt ?? 0 },
    };
  });
  return await Array.fromAsync(ended, async ({ key, ...step }) => ({
    ...step,
    results: await workStore.results(db, key),
  }));
}

/** The description of a step, followed by the later comments of people. */
export async function readWholeRequest(
  db: Connection,
  { description, task, work, merged }: JudgedStep,
): Promise<string> {
  const attempt = (work ?? merged)?.attempt;
  const later = task && attempt ? await workStore.feedback(db, { taskId: task.id, attempt }) : [];
  return [
    description,
    ...later.flatMap(({ author, body }) => (author === null ? [] : `${author} has added: ${body}`)),
  ].join('\n\n');
}
