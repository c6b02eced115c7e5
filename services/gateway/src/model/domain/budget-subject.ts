import { type RequestOf, type tasks, type usage } from '@whoosh/contracts';

type Subject = Pick<
  RequestOf<typeof usage.reserveUsage>,
  'task_id' | 'repository' | 'brief_id' | 'plan_number'
>;

/** What decides the budgets of a model call for this task. */
export function budgetSubject({
  id,
  repository,
  kind,
  step,
  plan_request: request,
}: tasks.TaskView): Subject {
  const subject = { task_id: id, repository };
  if (kind !== 'brief') return { ...subject, ...(step && { brief_id: step.brief_id }) };
  return { ...subject, brief_id: id, ...(request && { plan_number: request.plan_number }) };
}
