/** What the results of agents look like in a pull request and its comments. */
import { type work } from '@whoosh/contracts';
import {
  CELL,
  checkGroups,
  code,
  findCode,
  foldedSection,
  sanitizeLine,
  sanitizeMarkdown,
  warningList,
} from '@whoosh/pull-request-text';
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

/** The rest of a longer summary is folded, so that the verdict is on the first screen. */
const SUMMARY_LINES_MAX = 8;
/** About what Gitea shows in one line of a comment. */
const LINE_CHARACTERS = 110;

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

/**
 * Folds what follows the first paragraphs, or the first items of a list. Code blocks stay whole, and so does each item: without its item,
 * an indented text has other code.
 */
export function folded(text: string): string {
  const lines = text.split('\n');
  const { isCode } = findCode(lines);
  let height = 0;
  for (const [index, line] of lines.entries()) {
    const follows = lines[index - 1]?.trim() === '' && !isCode[index - 1];
    const begins = follows ? /^\S/.test(line) : /^[-*+] \S/.test(line) && !isCode[index];
    if (begins && height > SUMMARY_LINES_MAX)
      return `${lines.slice(0, index).join('\n').trimEnd()}\n\n${foldedSection('More', lines.slice(index).join('\n'))}`;
    height += Math.max(1, Math.ceil(line.length / LINE_CHARACTERS));
  }
  return text;
}
