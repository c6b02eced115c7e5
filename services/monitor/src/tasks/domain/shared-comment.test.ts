import { expect, test } from 'vitest';
import { type Section, sharedComment } from './shared-comment.ts';

const text = (topic: string, giteaCommentId: number | null = null, code?: 'need' | 'progress'): Section => ({
  topic,
  body: '',
  giteaCommentId,
  notice: code && { code },
});
const team = text('team', 7);

test.each([
  ['progress joins the status comment', text('pull_request'), 7, ['pull_request', 'team']],
  ['so does a round that answers no person', text('round_2', null, 'progress'), 7, ['round_2', 'team']],
  ['a question gets a new comment', text('round_2'), null, ['round_2']],
  ['so does an obstacle', text('pull_request', null, 'need'), null, ['pull_request']],
  ['a comment of an earlier release stays by itself', text('pull_request', 9), 9, ['pull_request']],
])('%s', (_, own, id, topics) => {
  const shared = sharedComment(own, [own, team]);
  expect([shared.id, shared.sections.map(({ topic }) => topic)]).toEqual([id, topics]);
});
