/** What a project has achieved, by its criteria. */
import { type briefs } from '@whoosh/contracts';
import { CELL, codeBlock, foldedSection, shortCommit } from '@whoosh/pull-request-text';
import { paragraphs, spaceClosingPhrases } from '@whoosh/stdx';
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
  const { criteria } = result;
  const count =
    criteria.length === 0
      ? 'The plan has no criteria, so no acceptance test has run.'
      : `**${criteriaText(criteria, isAccepted)}.**`;
  const { open, passed } = criteriaSections(result, isAccepted, LIST_BYTES_MAX);
  return paragraphs(count, open, openList(result.open), passed, costLine(result));
}

/** `open` is what a person must read. `passed` is folded. */
export function criteriaSections(
  { criteria, tested_commit: commit }: Result,
  isAccepted: boolean,
  bytesMax: number,
): { readonly open: string; readonly passed: string } {
  const tested =
    commit === null ? '' : `The acceptance tests ran on the files of commit ${shortCommit(commit)}.`;
  const sections = fit(bytesMax, (cut) => {
    const list = (...wanted: briefs.CriterionView['status'][]) =>
      criteria
        .filter(({ status }) => wanted.includes(status))
        .map((one) => withEvidence(one, cut, isAccepted))
        .join('\n');
    const [unmet, forPerson, passed] = [list('failed', 'unknown'), list('for_person'), list('passed')];
    return {
      open: paragraphs(
        unmet && `**Not met or not verified**\n\n${unmet}`,
        forPerson && `**What only a person can judge**\n\n${forPerson}`,
      ),
      passed: passed ? foldedSection('Criteria that pass', paragraphs(tested, passed)) : tested,
    };
  });
  return sections ?? { open: TOO_LONG, passed: '' };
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

export function costLine(cost: Cost): string {
  return `Cost: ${costText(cost)}`;
}

export function costText({ cost_usd: cost, estimated_usd: estimated = 0, budget_usd: budget }: Cost): string {
  if (cost === null) return 'unknown, because WHOOSH could not read it.';
  const limit = budget === null ? '' : ` of a budget of ${dollars(budget)}`;
  if (cost <= 0) return 'no paid model call is recorded.';
  const estimate = estimated > 0 ? ` ${dollars(estimated)} of the cost is an estimate.` : '';
  // Gitea reads the text between two dollar signs as a formula.
  return `${dollars(cost)}${limit}.${estimate}`.replaceAll(/\$(?=.*\$)/g, '\\$');
}

function withEvidence(criterion: briefs.CriterionView, cut: Cut, isAccepted: boolean): string {
  const line = criterionLine(criterion, cut, isAccepted);
  const evidence = cut(criterion.evidence?.trim() ?? '');
  if (evidence === '') return line;
  // It is a description, and a code block would not wrap its lines.
  if (criterion.status === 'for_person') return `${line}\n  > ${CELL.text(evidence)}`;
  return `${line}\n${spaceClosingPhrases(codeBlock(evidence)).replaceAll(/^/gm, '  ')}`;
}

function dollars(amount: number): string {
  return amount > 0 && amount < 0.01 ? 'less than $0.01' : `$${amount.toFixed(2)}`;
}
