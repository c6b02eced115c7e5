/** Settings in Gitea that hold up pull requests without a word. */
import { type Requirements } from '@whoosh/forge';
import { code } from '../../base/domain/markdown.ts';

export const REVIEW_STATUS = 'whoosh/review';

export const RUNNER_ADVICE =
  "If no runner comes, register one with the job's label, or turn off Actions in the repository's settings";

export const NO_RUNNER = `This repository has workflows, and no runner has taken one of its jobs yet. Pull requests stay drafts while a job waits. ${RUNNER_ADVICE}.`;

/** Why the pull requests of people cannot be merged into this branch. Undefined when no status of WHOOSH is in their way. */
export function ownChecksWarning(branch: string, { ownChecks }: Requirements): string | undefined {
  if (ownChecks.length === 0) return undefined;
  const required = `The protection of ${code(branch)} requires ${ownChecks.map(({ pattern }) => code(pattern)).join(', ')}`;
  return ownChecks.every(({ names }) => names.includes(REVIEW_STATUS))
    ? `${required}. A person's pull request gets ${code(REVIEW_STATUS)} only from a review of its newest commit: write \`@whoosh review\` there.`
    : `${required}, which people's pull requests get only with \`upkeep.first_review\` in .whoosh.yaml. To merge them without it, an administrator takes these statuses out of the rule. ${code(REVIEW_STATUS)} can stay: \`@whoosh review\` sets it.`;
}
