/** The branch and the text of the pull request that proposes a `.whoosh.yaml`. */
import { type environments, type work } from '@whoosh/contracts';
import { UNTRIED_PROPOSAL } from '@whoosh/contracts/plan-words';
import { codeBlock, sanitizeLine } from '@whoosh/pull-request-text';
import { sha256Hex } from '@whoosh/stdx';
import { spaceClosingPhrases } from '@whoosh/stdx';
import { code } from '../../../base/domain/markdown.ts';
import { LIST_ITEMS_MAX } from '../../../tasks/domain/status-comment.ts';

const LINE_CHARACTERS_MAX = 1_000;
const OUTPUT_CHARACTERS_MAX = 2_000;

/** The same change always has the same branch, so a repeated request finds its pull request. */
export function proposalBranch(prefix: string, present: string | undefined, proposed: string): string {
  return `${prefix}setup-${sha256Hex(JSON.stringify([present, proposed])).slice(0, 8)}`;
}

export function isProposalBranch(branch: string): boolean {
  return /setup-[0-9a-f]{8}$/.test(branch);
}

/** Ends the text of each proposal, so that a task whose branch looks alike is never taken for one. */
export const PROPOSAL_MARKER = '<!-- whoosh: proposed .whoosh.yaml -->';

export function proposalText(report: environments.RunReport, hasPassed: boolean) {
  const {
    branch,
    commit,
    recognised,
    steps,
    checks,
    notices,
    plan,
    is_proposal_untried: isUntried = false,
  } = report;
  const failures = [...steps, ...checks].filter(({ status }) => status !== 'passed' && status !== 'cached');
  const body = [
    `This file writes down what WHOOSH has detected in this repository, so that you can change it. WHOOSH has run ${isUntried ? 'only the detected' : 'these'} steps on ${code(branch)} at ${commit}, without a model.`,
    isUntried
      ? `**${UNTRIED_PROPOSAL}** Try it with \`whoosh prove\` on this branch before you merge: a failed step of this file stops every task.`
      : verdict(checks, hasPassed),
    sanitizeLine(plan?.summary ?? '', LINE_CHARACTERS_MAX),
    list('Detected', recognised),
    list(
      'Steps',
      steps.map((step) => `${code(step.name)} ${outcome(step)}: ${code(step.run)}`),
    ),
    list(
      'Checks',
      checks.map((check) => `${code(check.name)} ${outcome(check)}. ${noteOf(check)}`),
    ),
    list('Notes', notices),
    ...failures.slice(0, LIST_ITEMS_MAX).map(outputBlock),
    PROPOSAL_MARKER,
  ];
  return {
    title: report.has_rules_file ? 'Add the detected steps to .whoosh.yaml' : 'Add .whoosh.yaml',
    body: body.filter((part) => part !== '').join('\n\n'),
    isDraft: !hasPassed || isUntried,
  };
}

function verdict(checks: readonly work.CheckResult[], hasPassed: boolean): string {
  if (!hasPassed)
    return '**The run has failed.** Correct the cause before you merge: a failed step of this file stops every task, while a step that WHOOSH has only detected does not.';
  if (checks.length === 0) return '**No step has failed, but nothing was tested:** there are no checks.';
  if (checks.some(({ status }) => status === 'could_not_run'))
    return '**No step or check has failed, but not every check could run.**';
  return checks.every((check) => check.has_no_tests)
    ? '**No step or check has failed, but no test has run.**'
    : '**All steps and checks have passed.**';
}

function outcome({ status, exit_code: exitCode }: environments.RunStep | work.CheckResult): string {
  if (status === 'passed') return 'passed';
  if (status === 'cached') return 'came from the cache';
  const result = status === 'could_not_run' ? '**could not run**' : '**failed**';
  return exitCode === null ? result : `${result} (exit code ${exitCode})`;
}

function noteOf({ note, has_no_tests: hasNoTests }: work.CheckResult): string {
  return note ?? (hasNoTests ? 'It has run no test.' : '');
}

function list(title: string, items: readonly string[]): string {
  if (items.length === 0) return '';
  return [`### ${title}`, ...items.map((item) => `- ${sanitizeLine(item, LINE_CHARACTERS_MAX)}`)].join('\n');
}

function outputBlock({ name, output }: { readonly name: string; readonly output: string }): string {
  if (output.trim() === '') return '';
  const end = output.trimEnd().slice(-OUTPUT_CHARACTERS_MAX).toWellFormed();
  return `### End of the output of ${code(name)}\n\n${spaceClosingPhrases(codeBlock(end))}`;
}
