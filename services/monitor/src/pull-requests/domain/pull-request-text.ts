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
import { authorsWords } from '../../conversation/domain/user-comment.ts';
import { ANSWER_WORDS, isThreadAnswer } from './review-replies.ts';
import { ruleOffer } from './rule-offer.ts';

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

export interface AnsweredFeedback extends work.Feedback {
  /** WHOOSH has written it, and people may read it. All its other feedback is a prompt. */
  readonly isForPeople?: boolean;
}

const OWN_SUBJECTS: Partial<Record<work.Feedback['kind'], string>> = {
  checks: ' (the failed checks)',
  conflict: ' (the conflict)',
};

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
  feedback: readonly AnsweredFeedback[],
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
export function answerList(answers: readonly work.Answer[], feedback: readonly AnsweredFeedback[]): string {
  return answers
    .filter((one) => !isThreadAnswer(one, feedback))
    .flatMap(({ feedback: number, answer, text }) => {
      const subject = subjectOf(
        feedback.find((each) => each.number === number),
        answer,
      );
      return subject === undefined
        ? []
        : `- **${ANSWER_WORDS[answer]}**${subject}: ${sanitizeLine(text, 2_000)}`;
    })
    .join('\n')
    .concat(...ruleOffers(answers, feedback));
}

function ruleOffers(answers: readonly work.Answer[], feedback: readonly work.Feedback[]): Set<string> {
  const pointOf = (answer: work.Answer) => feedback.find(({ number }) => number === answer.feedback);
  return new Set(
    answers.filter((one) => !isThreadAnswer(one, feedback)).map((one) => ruleOffer(one, pointOf(one))),
  );
}

/** Undefined for an answer to a prompt of WHOOSH, unless the agent asks something, or leaves a failure as it is. */
function subjectOf(about: AnsweredFeedback | undefined, answer: work.Answer['answer']): string | undefined {
  if (about === undefined) return '';
  if (about.author === null && about.isForPeople !== true) {
    const subject = OWN_SUBJECTS[about.kind];
    if (answer === 'question') return subject ?? '';
    return answer === 'declined' ? subject : undefined;
  }
  if (about.path) return ` ${code(about.path)}${about.line === null ? '' : `, line ${about.line}`}`;
  const words = sanitizeLine(authorsWords(about.body), 80);
  return words === '' ? '' : ` “${words}”`;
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
