import { work } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import {
  type Border,
  type DatedComment,
  earlierComments,
  issueContext,
  leftOutComment,
} from './issue-context.ts';

const BORDER: Border = { entry: 50, beganAt: 12_000 };
const file = (id: string): work.Attachment => ({ id, name: 'a.png', bytes: 3 });
const comment = (body: string, change: Partial<DatedComment> = {}): DatedComment => ({
  id: 10,
  author: 'dev',
  body,
  at: 11_000,
  files: [],
  ...change,
});
const read = (comments: readonly DatedComment[], files: readonly work.Attachment[] = [], border = BORDER) =>
  issueContext(files, earlierComments(comments, border), new Set(['dev']), border);

describe('a comment on the issue', () => {
  const withoutEntry = { ...BORDER, entry: null };
  test.each([
    { name: 'of a writer is read', given: comment('Only on Mondays.'), isRead: true },
    {
      name: 'from before the trigger event is read, whatever the clocks say',
      given: comment('x', { at: 99_000 }),
      isRead: true,
    },
    { name: 'from after the trigger event is not read', given: comment('x', { id: 51 }), isRead: false },
    {
      name: 'from before an attempt without a trigger event is read',
      given: comment('x', { id: 51 }),
      border: withoutEntry,
      isRead: true,
    },
    {
      name: 'from after such an attempt is not read',
      given: comment('x', { at: 13_000 }),
      border: withoutEntry,
      isRead: false,
    },
    {
      name: 'of a user without write access is not read',
      given: comment('x', { author: 'reader' }),
      isRead: false,
    },
    { name: 'of a deleted user is not read', given: comment('x', { author: null }), isRead: false },
    { name: 'of WHOOSH is not read', given: comment('Started.\n<!-- whoosh:t:1:working -->'), isRead: false },
  ])('$name', ({ given, border, isRead }) => {
    const { comments, allComments } = read([given], [], border).context;
    expect([comments.length, allComments]).toEqual([isRead ? 1 : 0, undefined]);
  });

  test('that is the request is not read twice, but its files are read', () => {
    const border = { ...BORDER, request: { id: 50, body: '@whoosh do it' } };
    const { context } = read([comment('@whoosh do it', { id: 50, files: [file('a')] })], [], border);
    expect(context).toEqual({ comments: [], attachments: [file('a')] });
  });

  test('is truncated in the list, also between the halves of a character, and whole in the text of all', () => {
    const body = `a${'😀'.repeat(work.ISSUE_COMMENT_BYTES_MAX)}`;
    const { context, leftOut } = read([comment(body)]);
    expect(context.comments[0]?.body).toMatch(/^a(?:😀)+\n\[The rest of this comment is not shown\]$/u);
    expect([context.allComments?.endsWith(body), leftOut]).toEqual([true, []]);
  });

  test('is only in the text of all when there are enough newer ones', () => {
    const bodies = Array.from({ length: work.ISSUE_COMMENTS_MAX + 1 }, (_, index) => `comment ${index}`);
    const { comments, allComments } = read(bodies.map((body) => comment(body))).context;
    expect(comments.map(({ body }) => body)).toEqual(bodies.slice(1));
    expect(allComments).toContain('comment 0');
  });
});

test('attachments are those of the issue and of the comments that are read', () => {
  const comments = [
    comment('Like this', { files: [file('of-dev')] }),
    comment('Or this', { author: 'reader', files: [file('of-reader')] }),
  ];
  expect(read(comments, [file('of-issue')]).context.attachments).toEqual([file('of-issue'), file('of-dev')]);
});

test('one comment names all that the agent does not get', () => {
  const many = Array.from({ length: work.ATTACHMENTS_MAX + 1 }, (_, index) => file(`${index}`));
  const { context, leftOut } = read([comment('x'.repeat(600_000))], many);
  expect(context.attachments).toHaveLength(work.ATTACHMENTS_MAX);
  expect(leftOutComment(true, leftOut)?.body).toMatch(
    /first 256 KiB .* last 512 KiB .* 20 of the 21 attachments/,
  );
  expect(leftOutComment(false, [])).toBeUndefined();
});
