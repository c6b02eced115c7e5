import { type tasks, type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { requestComment, type RequestResult } from '../../pull-requests/requests/domain/request-text.ts';
import { endOfRequest, isAnswer, pushRefusal } from './request.ts';
import { type TeamState } from './team-state.ts';

const attemptOf = (goal: tasks.TaskGoal) => ({
  request: { goal, gesture: 'mention', by: 'dev' } as const,
  branch: 'mine',
  pullRequest: null,
  feedback: 0,
  result: null,
});
const RESTING: TeamState = {
  isIdle: true,
  round: 1,
  isReviewRound: false,
  hasReviewer: false,
  feedback: 0,
  reason: null,
};

test.each<[string, tasks.TaskGoal, work.RoundRecord['outcome'][], Partial<TeamState>, string | undefined]>([
  ['an answer completes', 'answer', ['no_change'], {}, 'completed'],
  ['a review that wants changes completes', 'review', ['changes_requested'], {}, 'completed'],
  ['a question of the agent waits', 'fix', ['question'], {}, undefined],
  ['a failure cancels', 'suggestion', ['failed'], {}, 'cancelled'],
  ['a round without a result cancels', 'answer', [], {}, 'cancelled'],
  ['a fix waits for its reviewer', 'fix', ['done'], { isIdle: false, round: 2 }, undefined],
  [
    'a pushed fix completes although its reviewer has failed',
    'fix',
    ['done', 'failed'],
    { round: 2 },
    'completed',
  ],
  ['a team that rests since the round before decides nothing', 'fix', ['question', 'done'], {}, undefined],
])('%s', (_name, goal, outcomes, team, status) => {
  const results = outcomes.map((outcome, index) => ({ round: index + 1, outcome }));
  expect(endOfRequest(attemptOf(goal), { ...RESTING, ...team }, results)?.status).toBe(status);
});

test('a comment that no round has read keeps the task open', () => {
  expect(
    endOfRequest({ ...attemptOf('answer'), feedback: 1 }, RESTING, [{ round: 1, outcome: 'no_change' }]),
  ).toBeUndefined();
});

test.each([
  ['Where is the retry?', [], true],
  ['Add a retry', [], false],
  ['Can you change the workflow?', ['Held back: a protected file'], false],
])('`no_change` to the issue "%s" with the notices %j is an answer: %s', (title, notices, expected) => {
  expect(isAnswer({ outcome: 'no_change', notices }, { pullRequest: null }, title)).toBe(expected);
});

test.each([
  [{}, undefined],
  [{ defaultBranch: 'mine' }, 'default branch'],
  [{ isProtected: true }, 'protected branch'],
  [{ pull: { state: 'closed', headBranch: 'mine' } }, 'no open pull request'],
  [{ pull: { state: 'open', headBranch: null } }, 'no open pull request'],
] as const)('a push with %j is refused: %s', (change, reason) => {
  const facts = {
    branch: 'mine',
    defaultBranch: 'main',
    pull: { state: 'open', headBranch: 'mine' },
    isProtected: false,
  } as const;
  expect(pushRefusal({ ...facts, ...change })).toEqual(reason && expect.stringContaining(reason));
});

const RESULT: RequestResult = {
  round: 1,
  outcome: 'done',
  head: null,
  agent: 'claude',
  title: null,
  summary: 'Fixes #3.',
  notices: [],
  recognised: [],
  findings: [],
  answers: [],
  checks: [],
  hasChecks: false,
};

test('a suggestion names its commit, and keeps a diff with code blocks, mentions and blank lines as it is', () => {
  const diff = 'diff --git a/a.md b/a.md\n@@ -1,2 +1,3 @@\n ```\n+@dev fixes #3 <b>\n \n';
  const suggestion = { commit: 'a'.repeat(40), diff };
  const body = requestComment(attemptOf('suggestion'), { ...RESULT, suggestion }, [])?.body;
  expect(body).toContain(`for commit ${suggestion.commit}`);
  expect(body).toContain(`\n\`\`\`\`diff\n${diff}\`\`\`\``);
  expect(body).not.toContain('Fixes #3');
});

test('the goal `change` gets this comment only for an answer', () => {
  const result = { ...RESULT, outcome: 'no_change' } as const;
  expect(requestComment(attemptOf('change'), result, [])).toBeUndefined();
  expect(requestComment(attemptOf('change'), { ...result, is_answer: true }, [])?.body).toMatch(
    /^\*\*Answer\*\*/,
  );
});
