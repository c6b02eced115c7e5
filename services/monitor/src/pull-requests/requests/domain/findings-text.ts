/** The comment with the findings on the issue of a trial. */
import { acceptance } from '@whoosh/contracts';
import { codeSpan, sanitizeLine, sanitizeMarkdown } from '@whoosh/pull-request-text';
import { truncateAfter } from '@whoosh/stdx';

/** The brief's final comment has the whole evidence. */
const EVIDENCE_CHARACTERS_MAX = 400;
const DESCRIPTION_CHARACTERS_MAX = 2_000;
const VERDICTS = { met: 'met', not_met: '**not met**', not_tried: 'no verdict' } as const;

export const TRIAL_AGAIN = 'To try again, reopen this issue after WHOOSH has closed it.';

export function findingsText({ criteria, gaps, remarks = [] }: acceptance.TrialReport): string[] {
  const verdicts = criteria.map(({ criterion, verdict, evidence }) =>
    `- ${codeSpan(criterion, 20)}: ${VERDICTS[verdict]}. ${sanitizeLine(evidence, EVIDENCE_CHARACTERS_MAX)}`.trim(),
  );
  const found = gaps.flatMap(({ title, description }) => [
    `#### Gap: ${sanitizeLine(title, acceptance.STEP_TITLE_CHARACTERS_MAX)}`,
    sanitizeMarkdown(truncateAfter(description, DESCRIPTION_CHARACTERS_MAX)),
  ]);
  const noticed = remarks.map((text) => `- Remark: ${sanitizeLine(text, acceptance.REMARK_CHARACTERS_MAX)}`);
  return [
    [...verdicts, ...noticed].join('\n'),
    ...(gaps.length === 0 ? ['The agent reports no gap.'] : found),
  ];
}
