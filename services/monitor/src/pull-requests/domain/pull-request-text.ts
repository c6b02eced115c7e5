/** What the results of agents look like in a pull request and its comments. */
import { type work } from '@whoosh/contracts';
import { findCode } from '../../base/domain/find-code.ts';
import { sanitizeLine, sanitizeMarkdown } from '../../base/domain/sanitize.ts';
import { checkGroups, code } from './checks-text.ts';
import { CELL } from './inline-text.ts';
import { ANSWER_WORDS, isThreadAnswer } from './review-replies.ts';

/** What the texts need of a submitted result. */
export interface ResultText {
  readonly head: string | null;
  readonly checks: readonly work.CheckResult[];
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

/** The rest of a longer summary is folded. */
const SUMMARY_LINES_MAX = 8;
const NOTICES_SHOWN_MAX = 10;

/** What a person must know first. */
export function warningList(warnings: readonly string[]): string {
  const rows = warnings.map((warning) => `- ⚠️ ${sanitizeLine(warning, 1_000)}`);
  const [shown, rest] = [rows.slice(0, NOTICES_SHOWN_MAX).join('\n'), rows.slice(NOTICES_SHOWN_MAX)];
  if (rest.length === 0) return shown;
  return `${shown}\n\n<details><summary>⚠️ ${rest.length} more</summary>\n\n${rest.join('\n')}\n\n</details>`;
}

/**
 * The comment after a further round. It repeats warnings and checks, because an edit of the table notifies nobody.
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
    checkGroups(result.checks, CELL).join('\n'),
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
      const quote =
        about === undefined || place !== '' ? '' : ` “${sanitizeLine(withoutContext(about.body), 80)}”`;
      return `- **${ANSWER_WORDS[answer]}**${place}${quote}: ${sanitizeLine(text, 2_000)}`;
    });
  return rows.join('\n');
}

/** The author's own text, without quotes and without the notes that WHOOSH has added for the agent. */
function withoutContext(body: string): string {
  return body.replaceAll(/^(?:>.*|\[.*\])$/gm, '');
}

/** Folds what follows the first paragraphs. Code blocks stay whole, and so do items of a list: without its item, an indented text has other code. */
export function folded(text: string): string {
  const lines = text.split('\n');
  const { isCode } = findCode(lines);
  for (const [index, line] of lines.entries()) {
    if (
      isCode[index] ||
      index < SUMMARY_LINES_MAX ||
      line.trim() !== '' ||
      !/^\S/.test(lines[index + 1] ?? '')
    )
      continue;
    const [shown, rest] = [lines.slice(0, index).join('\n'), lines.slice(index + 1).join('\n')];
    return rest.trim() === ''
      ? shown
      : `${shown}\n\n<details><summary>More</summary>\n\n${rest}\n\n</details>`;
  }
  return text;
}
