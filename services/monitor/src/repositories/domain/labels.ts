/** The standard labels of every monitored repository. */
import { briefs, tasks } from '@whoosh/contracts';

export interface StandardLabel {
  readonly name: string;
  readonly color: string;
  readonly description: string;
}

/** `own`: only those that WHOOSH reads. */
export type LabelSet = 'standard' | 'own';

export const { BRIEF_LABEL, WORK_LABEL } = tasks;

export const STANDARD_LABELS: readonly StandardLabel[] = [
  { name: 'bug', color: '#ee0701', description: 'Something is not working' },
  { name: WORK_LABEL, color: '#ff6b6b', description: 'Work for a team of agents' },
  { name: BRIEF_LABEL, color: '#00aabb', description: 'A Design Brief that opens a project' },
  { name: 'duplicate', color: '#cccccc', description: 'Another issue says the same' },
  { name: 'enhancement', color: '#84b6eb', description: 'Something new or better' },
  { name: 'help wanted', color: '#128a0c', description: 'Needs more hands' },
  { name: 'invalid', color: '#e6e6e6', description: 'Not something to act on' },
  { name: 'question', color: '#cc317c', description: 'Needs an answer first' },
  {
    name: briefs.PROJECT_BRANCH_LABEL,
    color: '#5319e7',
    description: 'On a Design Brief: WHOOSH merges the steps into a project branch',
  },
  { name: 'wontfix', color: '#ffffff', description: 'Will stay as it is' },
];

/** Whether a label asks for a council or a team, compared without case. */
export function isChorusLabel(name: string): boolean {
  return tasks.hasLabel([BRIEF_LABEL, WORK_LABEL], name);
}

/**
 * The standard labels that a repository lacks. `presentNames` contains the labels of the organisation too, because they work
 * on issues. Names are compared without case, so `Bzzz-Task` gets no second label beside it.
 */
export function missingLabels(
  presentNames: readonly string[],
  wanted: LabelSet = 'standard',
): readonly StandardLabel[] {
  const isWanted = (name: string) =>
    wanted === 'standard' || isChorusLabel(name) || name === briefs.PROJECT_BRANCH_LABEL;
  return STANDARD_LABELS.filter(({ name }) => isWanted(name) && !tasks.hasLabel(presentNames, name));
}

/** The duplicates to delete after two replicas created the same label: all ids but the lowest of each standard name. */
export function duplicateLabelIds(
  labels: readonly { readonly id: number; readonly name: string }[],
): readonly number[] {
  const standard = new Set(STANDARD_LABELS.map(({ name }) => name));
  const lowest = new Map<string, number>();
  for (const { id, name } of labels) lowest.set(name, Math.min(id, lowest.get(name) ?? id));
  return labels.filter(({ id, name }) => standard.has(name) && lowest.get(name) !== id).map(({ id }) => id);
}
