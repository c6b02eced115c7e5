/** What a project has achieved, for the final comment and the pull request of the project branch. */
import { type briefs } from '@whoosh/contracts';
import { CELL, codeBlock, shortCommit } from '@whoosh/pull-request-text';
import { spaceClosingPhrases } from '@whoosh/stdx';
import { type Cost } from './brief.ts';
import { criteriaText } from './progress-text.ts';
import { type Cut, fit } from './shorten.ts';

export type Result = Cost & {
  readonly criteria: readonly briefs.CriterionView[];
  /** Sanitized Markdown. */
  readonly open: readonly string[];
  readonly tested_commit: string | null;
};

/** Gitea on MySQL can have only 64 KiB for a comment. The rest is for the needs above the result. */
export const LIST_BYTES_MAX = 36_000;
const OPEN_BYTES_MAX = 10_000;
export const TOO_LONG = 'The list is too long for a comment. `whoosh brief show` prints it.';

const OUTCOMES = {
  passed: ['✅', 'passes'],
  failed: ['❌', 'fails'],
  unknown: ['❔', 'is not verified'],
  for_person: ['👤', 'is for a person to judge'],
} as const;

/** @param isAccepted whether a person has judged the criteria that no test can */
export function resultText(result: Result, isAccepted = false): string {
  const { criteria, tested_commit: commit } = result;
  const list = (cut: Cut) => criteria.map((one) => withEvidence(one, cut, isAccepted)).join('\n');
  const tested = commit === null ? '' : ` The acceptance tests ran on commit ${shortCommit(commit)}.`;
  const verdict =
    criteria.length === 0
      ? ['The plan has no criteria, so no acceptance test has run.']
      : [`**${criteriaText(criteria)}.**${tested}`, fit(LIST_BYTES_MAX, list) ?? TOO_LONG];
  return [...verdict, openList(result.open), costLine(result)].filter((part) => part !== '').join('\n\n');
}

export function criterionLine(
  { id, text, status }: briefs.CriterionView,
  cut: Cut,
  isAccepted = false,
): string {
  const [mark, outcome] =
    isAccepted && status === 'for_person' ? ['👤', 'was accepted by a person'] : OUTCOMES[status];
  return `- ${mark} **${CELL.text(id)}** ${outcome}: ${CELL.text(cut(text))}`;
}

export function openList(open: readonly string[]): string {
  if (open.length === 0) return '';
  const items = open.map((item) => `- ${item.replaceAll('\n', '\n  ')}`);
  // Markdown is never cut, because the cut could end its code.
  const list = fit(OPEN_BYTES_MAX, () => items.join('\n')) ?? TOO_LONG;
  return `**Open**\n\n${list}`;
}

export function costLine({ cost_usd: cost, estimated_usd: estimated = 0, budget_usd: budget }: Cost): string {
  if (cost === null) return 'Cost: unknown, because WHOOSH could not read it.';
  const limit = budget === null ? '' : ` of a budget of ${dollars(budget)}`;
  if (cost <= 0) return 'Cost: no paid model call is recorded.';
  const estimate = estimated > 0 ? ` ${dollars(estimated)} of the cost is an estimate.` : '';
  // Gitea reads the text between two dollar signs as a formula.
  return `Cost: ${dollars(cost)}${limit}.${estimate}`.replaceAll(/\$(?=.*\$)/g, '\\$');
}

function withEvidence(criterion: briefs.CriterionView, cut: Cut, isAccepted: boolean): string {
  const line = criterionLine(criterion, cut, isAccepted);
  const evidence = cut(criterion.evidence?.trim() ?? '');
  if (evidence === '') return line;
  return `${line}\n${spaceClosingPhrases(codeBlock(evidence)).replaceAll(/^/gm, '  ')}`;
}

function dollars(amount: number): string {
  return amount > 0 && amount < 0.01 ? 'less than $0.01' : `$${amount.toFixed(2)}`;
}
