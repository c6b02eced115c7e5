/** What people read about the project branch and its label. */
import { briefs } from '@whoosh/contracts';
import { sanitizeLine } from '@whoosh/pull-request-text';
import { code } from '../../../base/domain/markdown.ts';
import { type StatusComment } from '../../../tasks/domain/status-comment.ts';
import { REFUSAL_TEXTS } from '../../../tasks/domain/trigger-text.ts';
import { type Need } from '../../domain/facts.ts';
import { type ProjectBranch, type ProjectLabel } from './project-branch.ts';

export const LABEL = code(briefs.PROJECT_BRANCH_LABEL);
const REASON_CHARACTERS_MAX = 300;

export function refusalComment({
  by,
  entry,
  reason,
}: Extract<ProjectLabel, { state: 'refused' }>): StatusComment {
  const who = by === null ? 'a user who is unknown' : code(by);
  const why = reason === 'text_changed' ? '' : ` ${REFUSAL_TEXTS[reason]}`;
  return {
    topic: `refused_project_label_${entry}`,
    body: `**WHOOSH merges no step**: ${who} set the label ${LABEL}.${why} A maintainer can remove the label and set it again.`,
  };
}

export function labelSentence(label: ProjectLabel, branch: ProjectBranch | null): string {
  if (branch?.state === 'merged')
    return `${code(branch.baseBranch)} has the work of the project branch. A person merges any further step.`;
  const place = branch?.state === 'open' ? code(branch.name) : undefined;
  if (label.state === 'granted')
    return `${code(label.by)} has set the label ${LABEL}, so WHOOSH merges the steps into ${place ?? 'a project branch'}. You merge the plan, any amendment of it, and the result.`;
  const why = label.state === 'removed' ? 'was removed' : 'does not count';
  if (place !== undefined)
    return `The label ${LABEL} ${why}, so a person merges each step into ${place}, and then the result.`;
  const lost =
    branch?.state === 'abandoned' ? ' The work of the deleted project branch is not in the base.' : '';
  return `The label ${LABEL} ${why}, so a person merges each step.${lost}`;
}

/** @param commit its last known commit */
export function missingNeed(
  { name, baseBranch, missingSince }: ProjectBranch,
  commit: string,
  hasLabel: boolean,
): Need {
  const triggerEvent = hasLabel ? `remove the label ${LABEL}` : `set the label ${LABEL} and remove it again`;
  return {
    key: `project_branch_missing_${missingSince ?? 0}`,
    text: `**The project branch ${code(name)} is gone**, so no step starts. Restore it from its last known commit, ${commit}, and reopen the pull requests that Gitea has closed with it. Or ${triggerEvent}: then the work goes on in ${code(baseBranch)}, without the steps that were merged into the project branch.`,
  };
}

export function notCreatedNeed({ name }: ProjectBranch, reason: string): Need {
  return {
    key: 'project_branch_refused',
    text: `**WHOOSH cannot create the project branch ${code(name)}**, so no step starts: ${sanitizeLine(reason, REASON_CHARACTERS_MAX).replace(/\.$/, '')}. Remove the obstacle, or remove the label ${LABEL} to merge each step yourself.`,
  };
}
