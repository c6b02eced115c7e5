/** What a pull request says about the checks that the agent host has run: what a person can rely on, and what not. */
import { type work } from '@whoosh/contracts';
import { spaceClosingPhrases } from '@whoosh/stdx';
import { codeBlock, codeSpan, sanitizeLine } from '../../comments/domain/sanitize.ts';

export interface CheckedCommit {
  readonly head: string | null;
  readonly checks: readonly work.CheckResult[];
  readonly hasChecks: boolean;
}

/** For all outputs and test names of one text, so that it stays far below what Gitea and its proxies accept. */
const DETAILS_CHARACTERS_MAX = 30_000;
const COMMIT_CHARACTERS = 10;
/** Precedes the line that names the commit. No text of an agent can contain it, because HTML is sanitized. */
const MARK = '<!-- checks -->';
const HEADING = /(?<=<!-- checks -->\r?\n\r?\n).*/;

type Kind = work.CheckResult['status'] | 'no_tests';

const LABELS: readonly (readonly [Kind, string])[] = [
  ['failed', 'Failed'],
  ['could_not_run', 'Could not run'],
  ['passed', 'Passed'],
  ['no_tests', 'No error, but no test has run'],
  ['failed_before', 'Fails on the base in the same way'],
];

export function checksText({ head, checks, hasChecks }: CheckedCommit): string {
  if (checks.length === 0) {
    return hasChecks
      ? '**Not checked:** this repository has checks, but the agent has submitted no results for this commit.'
      : '**Not checked:** WHOOSH knows no checks for this repository. Name them in a file `.whoosh.yaml`, for example `checks: [npm test]`.';
  }
  const groups = LABELS.map(([kind, label]) => ({
    label,
    members: checks.filter((check) => kindOf(check) === kind),
  })).filter(({ members }) => members.length > 0);
  const lines = groups.map(
    ({ label, members }) => `**${label}:** ${members.map(({ name }) => code(name)).join(', ')}`,
  );
  const notPassed = groups.flatMap(({ members }) => members).filter(({ status }) => status !== 'passed');
  return [
    ...(head === null ? [] : [MARK, heading(head, head)]),
    lines.join('\n'),
    ...detailsOf(notPassed),
  ].join('\n\n');
}

/**
 * Returns the text of a pull request with a line that says whether its results are still about the branch.
 *
 * @param present the newest commit of the branch
 */
export function withPresentCommit(body: string, checked: string, present: string): string {
  return body.replace(HEADING, heading(checked, present));
}

export function outdatedText(checked: string): string {
  return `**Outdated:** the results of WHOOSH's checks are about commit ${checked.slice(0, COMMIT_CHARACTERS)}. The branch has changed since then, and they say nothing about its newest commit.`;
}

function heading(checked: string, present: string): string {
  return checked === present
    ? `Checks of commit ${checked.slice(0, COMMIT_CHARACTERS)}:`
    : outdatedText(checked);
}

function kindOf({ status, has_no_tests: hasNoTests }: work.CheckResult): Kind {
  return status === 'passed' && hasNoTests === true ? 'no_tests' : status;
}

function detailsOf(checks: readonly work.CheckResult[]): string[] {
  const shown: string[] = [];
  let characters = 0;
  for (const check of checks) {
    const text = describe(check);
    characters += text.length;
    if (shown.length > 0 && characters > DETAILS_CHARACTERS_MAX) {
      const rest = checks.length - shown.length;
      return [
        ...shown,
        `The output of ${rest} more ${rest === 1 ? 'check' : 'checks'} does not fit here. The page of WHOOSH shows it in the transcript of the agent.`,
      ];
    }
    shown.push(text);
  }
  return shown;
}

/** What keeps the pull request a draft is unfolded. */
function describe(check: work.CheckResult): string {
  const { name, status, exit_code: exitCode, output, base_output: baseOutput, note } = check;
  const { new_failures: added = [], known_failures: known = [] } = check;
  const isKnown = status === 'failed_before';
  const end = exitCode === null ? '' : ` (exit code ${exitCode})`;
  const hasOutput = exitCode !== null || output.trim() !== '';
  return [
    `${code(name)}${end}${note === undefined ? '' : `: ${sanitizeLine(note, 1_000).replaceAll(/[[$]/g, '\\$&')}`}`,
    added.length > 0 && section('Tests that fail only with this change', added.join('\n'), true),
    known.length > 0 && section('Tests that also fail on the base', known.join('\n'), isKnown),
    hasOutput && section('The end of its output', output, !isKnown),
    baseOutput !== undefined && section('The end of its output on the base', baseOutput, false),
  ]
    .filter((part) => part !== false)
    .join('\n\n');
}

/** Closing words count also in the code block, because the text of a pull request can become the message of its merge commit. */
function section(title: string, text: string, isOpen: boolean): string {
  const block = spaceClosingPhrases(codeBlock(text.trimEnd() || '(nothing)'));
  return `<details${isOpen ? ' open' : ''}><summary>${title}</summary>\n\n${block}\n\n</details>`;
}

export function code(text: string): string {
  return codeSpan(text, 300);
}
