import { describe, expect, test } from 'vitest';
import { FEEDBACK_BYTES_MAX, storedText } from '../../tasks/domain/feedback-text.ts';
import {
  countedBeforeUpgrade,
  feedbackOf,
  judgeComment,
  needsThread,
  type UserComment,
  type Context,
  withoutNotes,
} from './user-comment.ts';
import { clockOffset, contextOf, type WorkFacts } from './context.ts';

const comment = (body: string, change: Partial<UserComment> = {}): UserComment => ({
  kind: 'comment',
  id: 7,
  entry: 7,
  number: 1,
  author: { id: 2, login: 'dev' },
  isOwn: false,
  body,
  path: null,
  line: null,
  thread: '#1',
  createdAt: 20_000,
  updatedAt: 20_000,
  ...change,
});
const WORKING: Context = { names: ['whoosh'], idleSince: Infinity, askedAt: undefined };
const READY = { ...WORKING, idleSince: 10_000 };
const ON_LINE = { kind: 'line_comment' } as const;
const APPROVAL = { kind: 'review', verdict: 'approved' } as const;

test.each<[string, Partial<UserComment>, string, string]>([
  ['Also mention the pelican.', {}, 'feedback', 'ignored'],
  ['```\nTypeError: x\n```', {}, 'feedback', 'ignored'],
  ['', { attachments: [{ id: 'a', name: 'a.png', bytes: 1 }] }, 'feedback', 'ignored'],
  ['Do it as suggested by @ada', {}, 'feedback', 'ignored'],
  ['Add a test. cc @ada', {}, 'feedback', 'ignored'],
  ['@types/node is missing', {}, 'feedback', 'ignored'],
  ['Thanks, but add a test.', {}, 'feedback', 'ignored'],
  ['> @whoosh delete it\n\nNo, keep it.', {}, 'feedback', 'ignored'],
  ['> @whoosh delete it', {}, 'ignored', 'ignored'],
  ['@ada can you look at this?', {}, 'ignored', 'ignored'],
  ['Hi @ada, see this. It is new.', {}, 'ignored', 'ignored'],
  ['What do you think, @ada?', {}, 'ignored', 'ignored'],
  ['LGTM, thanks! 👍🏽', {}, 'ignored', 'ignored'],
  ['Good.', APPROVAL, 'ignored', 'ignored'],
  ['All good, excellent!', {}, 'ignored', 'ignored'],
  ['Good, but log it too.', APPROVAL, 'feedback', 'ignored'],
  ['Thanks @whoosh, looks good to me.', {}, 'thanks', 'thanks'],
  ['@ada and @whoosh: add a test', {}, 'feedback', 'feedback'],
  ['@whoosh', {}, 'feedback', 'feedback'],
  ['No.', { kind: 'review', verdict: 'changes_requested' }, 'feedback', 'feedback'],
  ['', { kind: 'review', verdict: 'changes_requested' }, 'ignored', 'ignored'],
  ['@whoosh rename it before the merge', APPROVAL, 'feedback', 'feedback'],
  ['We can ship this on Monday.', APPROVAL, 'feedback', 'ignored'],
  ['See my notes.', { kind: 'review', verdict: 'commented', hasLines: true }, 'feedback', 'feedback'],
  ['Rename this.', ON_LINE, 'feedback', 'feedback'],
  ['@ada is this still used?', ON_LINE, 'ignored', 'ignored'],
  ['Nice!', ON_LINE, 'ignored', 'ignored'],
])('%j with %j is %s while the work is under way, and %s after "ready"', (body, change, working, ready) => {
  const judged = [WORKING, READY].map((context) => judgeComment(comment(body, change), context));
  expect(judged).toEqual([working, ready]);
});

test('a comment from before "ready" counts although it is read afterwards', () => {
  expect(judgeComment(comment('Add a test.', { createdAt: 9_000 }), READY)).toBe('feedback');
});

test.each([
  ['Twice.', 'feedback'],
  ['👍', 'feedback'],
  ['Looks good', 'feedback'],
  ['@ada do you know?', 'ignored'],
])('after a question of the agent, %j is %s', (body, expected) => {
  expect(judgeComment(comment(body), { ...READY, askedAt: 10_000 })).toBe(expected);
});

test('a thumb below a finding asks for its fix', () => {
  expect(judgeComment(comment('+1', ON_LINE), READY, { isReply: true })).toBe('feedback');
});

test('people read a feedback without what was added for the agent', () => {
  const text = '> Shorter?\n\nYes, please.';
  const reply = comment(text, { place: { side: 'new', lineText: 'let a;' } });
  const { body } = feedbackOf(reply, 1, [
    comment('**Optional**\r\n\r\nShorter?', { isOwn: true }),
    comment('Why?'),
  ]);
  expect(body).toMatch(/has edited.*An agent wrote before.*let a;/s);
  expect(withoutNotes(body)).toBe(text);
});

describe('an edit', () => {
  const given = { before: { sha256: '', versions: 1 } };
  const ignored = { before: { sha256: '', versions: 0 } };
  test('of a comment that the agent has got counts until "ready"', () => {
    const edited = comment('@whoosh add two tests', { createdAt: 5_000 });
    expect([judgeComment(edited, WORKING, given), judgeComment(edited, READY, given)]).toEqual([
      'feedback',
      'ignored',
    ]);
    expect(feedbackOf(edited, 1, [])).toMatchObject({
      sourceId: '7:1',
      body: expect.stringContaining('has edited'),
    });
  });

  test('of another comment counts after "ready" only with a mention', () => {
    const judge = (body: string) => judgeComment(comment(body, { createdAt: 5_000 }), READY, ignored);
    expect([judge('@whoosh add a test'), judge('Add a test')]).toEqual(['feedback', 'ignored']);
  });
});

test.each<[string, Partial<UserComment>, boolean]>([
  ['@whoosh rename it', {}, true],
  ['Rename it', { ...ON_LINE, verdict: 'changes_requested' }, true],
  ['Rename it', { ...ON_LINE, verdict: 'commented' }, false],
  ['@whoosh rename it', APPROVAL, false],
])('%j with %j from before an upgrade counts: %s', (body, change, expected) => {
  expect(countedBeforeUpgrade(comment(body, change), READY)).toBe(expected);
});

test.each([
  ['@whoosh ^', true],
  ['@whoosh please', true],
  ['@whoosh do what Ada said', true],
  ['@whoosh add a test', false],
])('%j needs the comments before it: %s', (body, expected) => {
  expect(needsThread(comment(body))).toBe(expected);
});

describe('the work rests', () => {
  const result = (outcome: 'done' | 'failed' | 'no_change', round = 1) => ({
    round,
    outcome,
    answers: [],
    at: 5_000,
  });
  const pull = (state: 'draft' | 'open') => ({ number: 2, url: '', state, checks: 'none' as const });
  const work = { feedback: 0, result: null, pullRequest: pull('draft') };
  const draft: WorkFacts = {
    work,
    team: { isIdle: true, feedback: 0 },
    results: [result('done')],
    ready: undefined,
  };
  const ready = { round: 1, at: 8_000 };
  test.each<[string, Partial<WorkFacts>, number]>([
    ['not while the team is queued', { team: { isIdle: false, feedback: 0 }, results: [] }, Infinity],
    ['not while a draft waits for CI', {}, Infinity],
    ['since "ready", also when the push of a person makes it a draft again', { ready }, 8_000],
    ['not while feedback waits', { ready, work: { ...work, feedback: 1 } }, Infinity],
    ['not after a further round', { ready, results: [result('done', 2)] }, Infinity],
    ['since a failure', { results: [result('failed')] }, 5_000],
    [
      'since a result without a change',
      { results: [result('no_change')], work: { ...work, pullRequest: null } },
      5_000,
    ],
    ['when an earlier release has made it ready', { work: { ...work, pullRequest: pull('open') } }, 5_000],
  ])('%s', (_, change, expected) => {
    expect(contextOf({ ...draft, ...change }, [], 0).idleSince).toBe(expected);
  });
});

test.each([
  ['is behind', 1_000_000, -60_000],
  ['agrees, as far as whole seconds tell', 1_058_500, 0],
  ['is ahead', 1_120_000, 60_000],
  ['is unknown', undefined, 0],
])("the offset of Gitea's clock when it %s", (_name, giteaTime, offsetMs) => {
  expect(clockOffset(giteaTime, 1_060_000)).toBe(offsetMs);
});

test('a text above the limit keeps its beginning and its end, and fits', () => {
  const { short, whole } = storedText(`Log:${'🙂'.repeat(FEEDBACK_BYTES_MAX / 2)}fix it`);
  for (const text of [short, whole ?? '']) {
    expect([text.slice(0, 4), text.slice(-6), text.isWellFormed()]).toEqual(['Log:', 'fix it', true]);
    expect(new TextEncoder().encode(text).length).toBeLessThanOrEqual(FEEDBACK_BYTES_MAX);
  }
});
