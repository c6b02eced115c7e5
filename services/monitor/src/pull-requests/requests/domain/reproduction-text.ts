/** What people read about the test for a bug report. The verdict is that of the host, and only the summary is the agent's. */
import { type reproduction } from '@whoosh/contracts';
import { CELL, codeBlock, codeSpan, names, sanitizeLine, sanitizeMarkdown } from '@whoosh/pull-request-text';
import { code } from '../../../base/domain/markdown.ts';

type Reproduction = reproduction.Reproduction;

export function reproductionText(
  found: Reproduction,
  { agent, summary }: { readonly agent: string; readonly summary: string },
): string {
  const { failure, diff, note, bisection } = found;
  return [
    verdictLine(found),
    note && sanitizeLine(note, Infinity),
    failure && codeBlock(failure),
    bisection && bisectionLine(bisection),
    `${code(agent)} says:\n\n${sanitizeMarkdown(summary)}`,
    diff && `The test:\n\n${codeBlock(diff, 'diff')}`,
  ]
    .filter(Boolean)
    .join('\n\n');
}

/** What a person can do next. */
export function nextStep({ verdict }: Reproduction, isTask: boolean): string {
  if (isTask)
    return 'No pull request is opened. To go on, add what is missing in a comment that begins with `@whoosh`.';
  return verdict === 'reproduced'
    ? 'Nothing was pushed. Comment `@whoosh go` for a fix that begins with this test.'
    : 'To try again, add what is missing, and comment `@whoosh reproduce`.';
}

function verdictLine({ verdict, commit, tests, runs }: Reproduction): string {
  const ran = `in all ${runs} runs on commit ${commit}: ${names(tests, CELL)}`;
  if (verdict === 'reproduced') return `**Reproduced.** The new test fails ${ran}`;
  return verdict === 'not_reproduced'
    ? `**Not reproduced.** The new test passes ${ran}`
    : '**Unknown** whether the report is true.';
}

function bisectionLine({ since, first_bad: bad, tried, note = '' }: reproduction.Bisection): string {
  const from = `since ${codeSpan(since, Infinity)}`;
  return bad === undefined
    ? `**No first bad commit was found** ${from}. ${sanitizeLine(note, Infinity)}`
    : `**The first bad commit** ${from} is ${bad.commit}: ${codeSpan(bad.subject, Infinity)}. WHOOSH has run the test on ${tried} older commits.`;
}
