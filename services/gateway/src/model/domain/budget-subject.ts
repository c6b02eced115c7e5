import { type RequestOf, type tasks, type usage } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';

type Subject = Pick<
  RequestOf<typeof usage.reserveUsage>,
  'task_id' | 'repository' | 'brief_id' | 'plan_number' | 'upkeep_attempt'
>;

/** What decides the budgets of a model call for this task. */
export function budgetSubject({
  id,
  repository,
  kind,
  step,
  plan_request: request,
  attempt,
  upkeep_source: source,
}: tasks.TaskView): Subject {
  const subject = { task_id: id, repository, ...(source !== undefined && { upkeep_attempt: attempt }) };
  if (!workRules({ kind }).leadsProject) return { ...subject, ...(step && { brief_id: step.brief_id }) };
  return { ...subject, brief_id: id, ...(request && { plan_number: request.plan_number }) };
}
