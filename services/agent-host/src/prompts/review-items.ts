/** How feedback is presented to the agent, and how its references to feedback are presented to people. */
import { work } from '@whoosh/contracts';
import { delimit, excerpt, oneLine, splitCode, truncate } from '@whoosh/stdx';
import { fileLine, type IssueFile } from './issue-files.ts';

const BATCH_CHARACTERS_MAX = 80_000;
/** A prompt has this much from the beginning and from the end of a text that is in a file. */
const EXCERPT_CHARACTERS = 4_000;
const QUOTE_CHARACTERS_MAX = 60;
const EARLIER_CHARACTERS_MAX = 2_000;
const EARLIER_REVIEW_ITEMS_MAX = 20;

/** The first points that fit into one prompt, and at least one. */
export function firstBatch(points: readonly work.Feedback[]): work.Feedback[] {
  let characters = 0;
  return points
    .slice(0, work.WORK_ITEMS_MAX)
    .filter(({ body }, index) => (characters += body.length) <= BATCH_CHARACTERS_MAX || index === 0);
}

/** @param whole the file with the whole text of a long point */
export function withFiles(
  point: work.Feedback,
  whole: string | undefined,
  files: readonly IssueFile[],
): work.Feedback {
  const { body } = point;
  const parts =
    whole === undefined
      ? [body]
      : [
          body.slice(0, EXCERPT_CHARACTERS),
          `[This text has ${body.length} characters, and its middle is not shown here. Read the whole text in ${whole}]`,
          body.slice(-EXCERPT_CHARACTERS),
        ];
  if (files.length > 0) parts.push(`[Its attachments:\n${files.map(fileLine).join('\n')}]`);
  return { ...point, body: parts.join('\n\n').toWellFormed() };
}

export function missingFileNotices(files: readonly IssueFile[]): string[] {
  return files.flatMap((file) =>
    'path' in file
      ? []
      : [`The agent did not get the attachment ${JSON.stringify(file.name)}. ${file.problem}`],
  );
}

/** Each round has a new session, which must not undo what people have asked for before. Returns no or one section of a prompt. */
export function earlierReviewItemsPrompt(
  all: readonly work.Feedback[],
  present: readonly work.Feedback[],
): string[] {
  const first = Math.min(...present.map(({ number }) => number));
  const earlier = all.filter(({ number, author }) => author !== null && number < first);
  if (earlier.length === 0) return [];
  const texts = earlier
    .slice(-EARLIER_REVIEW_ITEMS_MAX)
    .map(
      ({ author, path, body }) =>
        `${author}${path === null ? '' : `, on ${path}`}:\n${delimit('comment', excerpt(body, EARLIER_CHARACTERS_MAX))}`,
    );
  const heading = `# Later comments\n\nPeople with write access wrote them after the work began, and an agent has worked on them already. They still belong to the task.`;
  return [[heading, ...texts].join('\n\n')];
}

/** The beginning of what the author has written, without what the author or WHOOSH quotes. */
export function quoteOf({ body }: Pick<work.Feedback, 'body'>): string {
  const own = oneLine(body.replaceAll(/^(?:>.*|\[.*\])$/gm, '').replaceAll('`', ''));
  return `“${truncate(own, QUOTE_CHARACTERS_MAX).toWellFormed()}”`;
}

/** People do not see the numbers of the points, so the first "point 2" of a text gets a quote of this point. */
export function explainReviewItems(text: string, points: readonly work.Feedback[]): string {
  // The number can also be one of a person's own list.
  const isListed = (number: number) =>
    points.some(({ body }) => new RegExp(`^ *${number}[.)] `, 'm').test(body));
  const open = new Map(points.map((point) => [point.number, point]));
  const explain = (digits: string) => {
    const point = open.get(Number(digits));
    open.delete(Number(digits));
    return point === undefined || isListed(point.number) ? digits : `${digits} (${quoteOf(point)})`;
  };
  const reference = /\bpoints? \d+(?:(?:, | and |, and )\d+)*\b(?![.,]\d| \(“)/gi;
  return splitCode(text)
    .map(({ kind, text: part }) =>
      kind === 'prose' ? part.replaceAll(reference, (found) => found.replaceAll(/\d+/g, explain)) : part,
    )
    .join('');
}
