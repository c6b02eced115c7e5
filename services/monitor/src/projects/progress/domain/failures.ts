/** Whether a change of the plan could help after a failure. Results and pull requests give their reasons only as text. */

/** The errors of the budgets and the model relay, and those that agents with their own login print. */
const NO_MODEL =
  /WHOOSH_BUDGET_|The model provider answered|WHOOSH has refused the model call|has stopped waiting|credit balance|insufficient.(?:quota|balance)|usage limit|invalid api key|not logged in/i;
/** The reasons of a draft that agents have tried to repair. */
const UNREPAIRED = /(?<!reviewer has|agent has) fail(?:s|ed)?\b|blocking defect|conflicts with/;

export function causeOfFailure(reason: string): 'project_budget' | 'model' | 'work' {
  if (reason.includes('WHOOSH_BUDGET_PROJECT')) return 'project_budget';
  return NO_MODEL.test(reason) ? 'model' : 'work';
}

export function isUnrepaired(draftReason: string): boolean {
  return UNREPAIRED.test(draftReason);
}
