import { type work } from '@whoosh/contracts';
import { type IssueFile } from './issue-files.ts';
import { limited, marked } from './marked.ts';
import { earlierPointsPrompt } from './points.ts';
import { findingOf, orderOf, RULES } from './prompts.ts';
import { proposalsPrompt } from './proposals.ts';
import { onlyReadingPrompt } from './request-prompts.ts';

const DIFF_CHARACTERS_MAX = 200_000;
const SUMMARY_CHARACTERS_MAX = 8_000;
const STATUS_WORDS: Readonly<Record<work.CheckResult['status'], string>> = {
  passed: 'passed',
  failed: 'failed',
  failed_before: 'fails on the base in the same way',
  could_not_run: 'could not run, so nothing is known',
};

export interface ReviewSubject {
  readonly task: work.TaskWork;
  readonly files: readonly IssueFile[];
  /** The commits or trees between which the change lies. */
  readonly from: string;
  readonly to: string;
  readonly diff: string;
  /** Files of the checkout with the branch's own versions of instructions. */
  readonly proposals: readonly string[];
  /** What the checkout or its environment lacks. */
  readonly notices: readonly string[];
  /** The last review of this pull request, when there is one. */
  readonly earlier: work.RoundRecord | undefined;
  /** The checkout has the base branch, because the code of the pull request must not run here. */
  readonly onlyReads?: boolean;
}

/** The prompt of a reviewer. In a second round, it reads only what changed since the first one, and whether the findings are fixed. */
export function reviewPrompt({
  task,
  files,
  from,
  to,
  diff,
  proposals,
  earlier,
  onlyReads = false,
  notices,
}: ReviewSubject): string {
  const result = task.rounds.findLast(({ outcome }) => outcome === 'done');
  const checks = (result?.checks ?? []).map(({ name, status }) => `- \`${name}\`: ${STATUS_WORDS[status]}`);
  return [
    `You are a reviewer of the repository ${task.repository}. ${introduction(task, onlyReads ? to : undefined)}`,
    orderOf(task, files),
    ...earlierPointsPrompt(task.feedback, []),
    `# The change\n\nIt is the output of \`git diff ${from} ${to}\`.\n\n${marked('diff', limited(diff, DIFF_CHARACTERS_MAX))}`,
    ...(proposals.length === 0 ? [] : [proposalsPrompt(proposals, task.base_branch)]),
    ...(notices.length === 0
      ? []
      : [`# What the checkout lacks\n\n${marked('notices', notices.join('\n'))}`]),
    ...(result === undefined
      ? []
      : [`# What the author says\n\n${marked('summary', limited(result.summary, SUMMARY_CHARACTERS_MAX))}`]),
    ...(checks.length === 0 ? [] : [`# The checks\n\n${checks.join('\n')}`]),
    ...(earlier === undefined ? [] : [earlierFindings(earlier)]),
    `# How to review

1. Read the changed code and the code that uses it. ${onlyReads ? '' : 'You may run the tests. '}Do not change files.
2. For each possible defect, name its trigger, its place, its consequence and its fix. Then try to refute it. Keep only what remains.
3. A finding is blocking only if the order is not fulfilled, or if the change breaks something that matters to its users. Others are optional.
4. Write nothing about style, names or formatting.`,
    RULES,
    RESULT,
  ].join('\n\n');
}

/** @param foreign the commit of a pull request that is not checked out */
function introduction({ request, base_branch: base }: work.TaskWork, foreign: string | undefined): string {
  if (request?.goal === 'review')
    return `A person has opened a pull request. Judge whether it is correct, and does what its title and text say. ${foreign === undefined ? 'The current folder is its checkout.' : onlyReadingPrompt(base, foreign)}`;
  const subject = request?.goal === 'fix' ? "a person's pull request. Review only its commits" : 'an issue';
  return `Another agent has worked on ${subject}. The current folder is a checkout of its branch. Judge whether the change fulfils the order and is correct.`;
}

function earlierFindings({ findings }: work.RoundRecord): string {
  return `# Your findings in the last round

The change above contains only what was changed since then. Check whether the blocking findings are fixed, and whether the new changes break something. Do not search for other defects.

${findings.map(findingOf).join('\n') || '- none'}`;
}

const RESULT = `# Result

End with one message that has only this JSON object in a code block:

\`\`\`json
{
  "outcome": "approved",
  "summary": "What you checked, and your judgement, in a few lines of Markdown.",
  "findings": [
    { "path": "src/pay.ts", "line": 12, "blocking": false, "text": "Trigger, consequence and fix." }
  ]
}
\`\`\`

"outcome" is "approved", or "changes_requested" when at least one finding is blocking. "path" and "line" can be null. "findings" can be empty.`;
