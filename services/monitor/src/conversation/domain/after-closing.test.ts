import { expect, test } from 'vitest';
import { marker } from '../../base/domain/marker.ts';
import { askedAfterClosing } from './after-closing.ts';
import { type UserComment } from './user-comment.ts';

const CLOSED_AT = 100_000;
const comment = (id: number, body: string, createdAt = CLOSED_AT) =>
  ({ id, body, createdAt, isOwn: body.includes('<!--') }) as UserComment;
const AGAIN = comment(5, '@whoosh try again');

test.each<[string, UserComment[], boolean[]]>([
  ['the command', [AGAIN], [true]],
  ['with a reason, while closing', [comment(5, 'No. @whoosh try again with a queue', 99_000)], [true]],
  ['long before', [comment(5, '@whoosh try again', 50_000)], []],
  ['in a quote', [comment(5, '> @whoosh try again\n\n@whoosh why?')], [false]],
  ['to another user', [comment(5, '@ada try again')], []],
  ['after another mention', [comment(4, '@whoosh hello'), AGAIN], [true, false]],
  ['refused', [AGAIN, comment(6, marker('a', 1, 'refused_retry_5'))], []],
  ['answered by an earlier release', [AGAIN, comment(6, marker('a', 1, 'pull_request_closed'))], []],
  ['after that answer', [comment(4, marker('a', 1, 'pull_request_closed')), AGAIN], [true]],
])('a wish for a new attempt: %s', (_, all, expected) => {
  expect(askedAfterClosing(all, CLOSED_AT, ['whoosh']).map(({ isRetry }) => isRetry)).toEqual(expected);
});
