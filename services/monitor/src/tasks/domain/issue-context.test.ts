import { work } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import { type DatedComment, type DatedFile, earlierComments, issueContext } from './issue-context.ts';

const BEGAN = 12_000;
const EARLIER = 11_000;
const LATER = 13_000;
const file = (id: string, at = EARLIER): DatedFile => ({ id, name: 'a.png', bytes: 3, at });
const comment = (
  body: string,
  author: string | null = 'dev',
  at = EARLIER,
  files: DatedFile[] = [],
): DatedComment => ({ author, body, at, files });
const read = (comments: readonly DatedComment[], files: readonly work.Attachment[] = []) =>
  issueContext(files, earlierComments(comments, BEGAN), new Set(['dev']), BEGAN);

describe('a comment on the issue', () => {
  test.each([
    { name: 'of a writer is read', given: comment('Only on Mondays.'), isRead: true },
    {
      name: 'from the second in which the attempt began is read',
      given: comment('x', 'dev', BEGAN),
      isRead: true,
    },
    { name: 'from a later time is not read', given: comment('x', 'dev', LATER), isRead: false },
    { name: 'of a user without write access is not read', given: comment('x', 'reader'), isRead: false },
    { name: 'of a deleted user is not read', given: comment('x', null), isRead: false },
    { name: 'of WHOOSH is not read', given: comment('Started.\n<!-- whoosh:t:1:working -->'), isRead: false },
  ])('$name', ({ given, isRead }) => {
    expect(read([given]).comments).toHaveLength(isRead ? 1 : 0);
  });

  test('is cut at its limit, also between the halves of a character', () => {
    const [long] = read([comment(`a${'😀'.repeat(work.ISSUE_COMMENT_BYTES_MAX)}`)]).comments;
    expect(long?.body).toMatch(/^a(?:😀)+\n\[The rest of this comment is not shown\]$/u);
  });

  test('is left out when there are enough newer ones', () => {
    const bodies = Array.from({ length: work.ISSUE_COMMENTS_MAX + 1 }, (_, index) => `comment ${index}`);
    expect(read(bodies.map((body) => comment(body))).comments.map(({ body }) => body)).toEqual(
      bodies.slice(1),
    );
  });
});

test('attachments are those of the issue and of the comments that are read, from before the attempt', () => {
  const comments = [
    comment('Like this', 'dev', EARLIER, [file('of-dev')]),
    comment('Or this', 'reader', EARLIER, [file('of-reader')]),
  ];
  const later = comment('And this', 'dev', EARLIER, [file('added-later', LATER)]);
  const { attachments } = read([...comments, later], [{ id: 'of-issue', name: 'a.png', bytes: 3 }]);
  expect(attachments).toEqual([
    { id: 'of-issue', name: 'a.png', bytes: 3 },
    { id: 'of-dev', name: 'a.png', bytes: 3 },
  ]);
  const many = Array.from({ length: work.ATTACHMENTS_MAX + 1 }, (_, index) => file(`${index}`));
  expect(read([], many).attachments).toHaveLength(work.ATTACHMENTS_MAX);
});
