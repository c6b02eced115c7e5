/** What agents read about the feedback on a project's result. */
import { type project } from '@whoosh/contracts';
import { delimit } from '@whoosh/stdx';

const REQUEST =
  'All steps are built, and the task is what a maintainer has written on the result. It wins over the brief, the decisions and the limits of the plan, but not over a criterion.';
const TO_COUNCIL =
  'First compare it with the criteria. If it contradicts one, so that the criterion or its acceptance test would have to change, change nothing. End with the outcome "no_change", add `"changes_criteria": ["C1"]` with their ids, and give the reason in "summary". The council then amends the plan. Build any other request yourself, also one that adds something.';

/** Empty for any other step. */
export function correctionSections(
  { corrects, failures, remarks = [] }: project.ProjectWork,
  isExecutor: boolean,
): string[] {
  if (failures !== undefined) return [`# The failed checks\n\n${failures}`];
  if (corrects !== 'request') return [];
  return [
    `# Feedback on the result\n\n${REQUEST}`,
    ...(isExecutor ? [TO_COUNCIL] : []),
    ...(remarks.length === 0
      ? []
      : [
          `The result lists these remarks. They belong to the task only where it points to them.\n\n${remarkList(remarks)}`,
        ]),
  ];
}

export function remarkList(remarks: readonly project.Remark[]): string {
  const rows = remarks.map(
    ({ id, path, text }) => `- ${id}${path === null ? '' : ` (${path})`}: ${text.replaceAll(/\s+/g, ' ')}`,
  );
  return delimit('remarks', rows.join('\n'));
}
