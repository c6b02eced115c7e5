/** Title and text of the pull request, and the comments on it. Short, and what a person must decide comes first. */
import { type work } from '@whoosh/contracts';
import { spaceClosingPhrases } from '@whoosh/stdx';
import { findCode } from '../../comments/domain/find-code.ts';
import { sanitizeLine, sanitizeMarkdown } from '../../comments/domain/sanitize.ts';
import { ANSWER_WORDS, isThreadAnswer } from '../reviews/domain/replies.ts';
import { type CheckedCommit, checksText, code } from './checks-text.ts';

/** What the texts need of a submitted result. */
export interface ResultText extends CheckedCommit {
  readonly round: number;
  readonly outcome: work.RoundRecord['outcome'];
  readonly agent: string;
  readonly title: string | null;
  readonly summary: string;
  readonly notices: readonly string[];
  readonly recognised: readonly string[];
  readonly findings: readonly work.Finding[];
  readonly answers: readonly work.Answer[];
}

const TITLE_CHARACTERS_MAX = 200;
/** The checks decide whether a pull request is a draft, not the title that an agent has chosen. */
const IN_PROGRESS = /^((wip:|\[wip\]:?)\s*)+/i;
/** The rest of a longer summary is folded. */
const SUMMARY_LINES_MAX = 8;
const NOTICES_SHOWN_MAX = 10;

/** What the agents of a task have spent on models, in US dollars. */
export type TaskCost =
  | 'unknown'
  | {
      readonly cost_usd: number;
      readonly estimated_usd?: number | undefined;
      readonly unknown_prices?: readonly { readonly model: string }[] | undefined;
    };

export interface PullRequestParts {
  readonly issue: { readonly number: number; readonly title: string };
  /** With this result the pull request began: it explains the whole change. */
  readonly first: ResultText;
  readonly newest: ResultText;
  /** What the monitor found in the files. */
  readonly problems: readonly string[];
  readonly cost: TaskCost;
}

export function pullRequestText({ issue, first, newest, problems, cost }: PullRequestParts) {
  const title = sanitizeLine(first.title ?? issue.title, TITLE_CHARACTERS_MAX).replace(IN_PROGRESS, '');
  const parts = [
    warningList([...problems, ...newest.notices]),
    folded(spaceClosingPhrases(sanitizeMarkdown(first.summary))),
    checksText(newest),
    recognisedList(newest.recognised),
    costLine(cost),
    `Written by ${code(newest.agent)} for this issue: closes #${issue.number}`,
  ];
  return {
    title: title === '' ? `Issue ${issue.number}` : title,
    body: parts.filter((part) => part !== '').join('\n\n'),
  };
}

/** What a person must know first. */
export function warningList(warnings: readonly string[]): string {
  const rows = warnings.map((warning) => `- ⚠️ ${sanitizeLine(warning, 1_000)}`);
  const [shown, rest] = [rows.slice(0, NOTICES_SHOWN_MAX).join('\n'), rows.slice(NOTICES_SHOWN_MAX)];
  if (rest.length === 0) return shown;
  return `${shown}\n\n<details><summary>⚠️ ${rest.length} more</summary>\n\n${rest.join('\n')}\n\n</details>`;
}

/** Empty when nothing was spent. */
export function costLine(cost: TaskCost): string {
  if (cost === 'unknown')
    return 'Cost: unknown, because WHOOSH could not read it. The page of WHOOSH shows it in the tab *tasks*.';
  const { cost_usd: all, estimated_usd: estimated = 0, unknown_prices: unknown = [] } = cost;
  if (all <= 0) return '';
  if (estimated <= 0) return `Cost: ${dollars(all)}`;
  const part = estimated < all ? `of which ${dollars(estimated)} is an estimate` : 'an estimate';
  const models = [...new Set(unknown.map(({ model }) => code(model)))].join(', ');
  const reason =
    models === ''
      ? 'The provider did not report the tokens of every call.'
      : `WHOOSH has no price for ${models}. An operator can set one, or declare a model free, in \`WHOOSH_MODEL_PRICES\`.`;
  return `Cost: ${dollars(all)}, ${part}. ${reason}`;
}

function dollars(amount: number): string {
  return amount < 0.01 ? 'less than $0.01' : `$${amount.toFixed(2)}`;
}

function recognisedList(recognised: readonly string[]): string {
  if (recognised.length === 0) return '';
  const rows = recognised.map((line) => `- ${sanitizeLine(line, 1_000)}`);
  return `WHOOSH has recognised this in the files of the repository. \`.whoosh.yaml\` can set it differently.\n\n${rows.join('\n')}`;
}

/**
 * The comment after a further round. It repeats the warnings, because the text of the pull request may be a person's by now.
 *
 * @param problems what the monitor found in the files
 */
export function roundComment(
  result: ResultText,
  feedback: readonly work.Feedback[],
  problems: readonly string[],
): string {
  const parts = [
    warningList([...problems, ...result.notices]),
    folded(sanitizeMarkdown(result.summary)),
    answerList(result.answers, feedback),
    checksText(result),
  ];
  return parts.filter((part) => part !== '').join('\n\n');
}

/** What the agent did about each point. Answers to findings and to comments on lines go into their threads instead. */
export function answerList(answers: readonly work.Answer[], feedback: readonly work.Feedback[]): string {
  const rows = answers
    .filter((one) => !isThreadAnswer(one, feedback))
    .map(({ feedback: number, answer, text }) => {
      const about = feedback.find((each) => each.number === number);
      const place = about?.path
        ? ` ${code(about.path)}${about.line === null ? '' : `, line ${about.line}`}`
        : '';
      const quote = about === undefined || place !== '' ? '' : ` “${sanitizeLine(about.body, 80)}”`;
      return `- **${ANSWER_WORDS[answer]}**${place}${quote}: ${sanitizeLine(text, 2_000)}`;
    });
  return rows.join('\n');
}

/** Folds what follows the first paragraphs. Code blocks stay whole. */
export function folded(text: string): string {
  const lines = text.split('\n');
  const { isCode } = findCode(lines);
  for (const [index, line] of lines.entries()) {
    if (isCode[index] || index < SUMMARY_LINES_MAX || line.trim() !== '') continue;
    const [shown, rest] = [lines.slice(0, index).join('\n'), lines.slice(index + 1).join('\n')];
    return rest.trim() === ''
      ? shown
      : `${shown}\n\n<details><summary>More</summary>\n\n${rest}\n\n</details>`;
  }
  return text;
}
