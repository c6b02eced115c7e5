import { agentSeat } from '@whoosh/contracts/testing';
import { describe, expect, test } from 'vitest';
import { refusalOfSeat, refusalOfTask, roundResult, type Submission } from './submission.ts';
import { type Task } from './task.ts';

const seat = agentSeat({ round: 3, generation: 2 });
const submission: Submission = { id: seat.task_id ?? '', attempt: 1, round: 3, kind: 'result' };
const work = { branch: 'b', baseBranch: 'main', head: null, pullRequest: null, feedback: 0, result: null };
const task = {
  attempt: 1,
  status: 'in_progress',
  assignedTeamId: seat.owner_id,
  work,
} as unknown as Task;

describe('the seat of an agent that submits', () => {
  test.each([
    { name: 'its seat is current', accepted: true },
    { name: 'its work has ended', seat: { has_ended: true } },
    { name: 'a newer process has replaced it', seat: { generation: 3 } },
    { name: 'it belongs to a council', seat: { owner_kind: 'council' as const } },
    { name: 'it works on another task', submission: { id: seat.owner_id } },
    { name: 'it works in another round', submission: { round: 2 } },
    { name: 'a reviewer submits a result', seat: { role: 'reviewer' } },
    { name: 'an executor submits a review', submission: { kind: 'review' as const } },
    { name: 'its token names no generation', generation: undefined },
  ])('$name: accepted $accepted', (row) => {
    const generation = 'generation' in row ? {} : { generation: 2 };
    const refusal = refusalOfSeat({ ...submission, ...row.submission }, generation, {
      ...seat,
      ...row.seat,
    });
    expect(refusal?.code).toBe(row.accepted ? undefined : 'permission_denied');
  });
});

describe('the task of a submission', () => {
  test.each([
    { name: 'its team', expected: undefined },
    { name: 'a team that is not assigned yet', task: { assignedTeamId: null }, expected: undefined },
    { name: 'another team', task: { assignedTeamId: 'another' }, expected: 'permission_denied' },
    { name: 'an earlier attempt', task: { attempt: 2 }, expected: 'failed_precondition' },
    { name: 'a cancelled task', task: { status: 'cancelled' }, expected: 'failed_precondition' },
    { name: 'a task without a repository', task: { work: null }, expected: 'failed_precondition' },
  ])('$name: $expected', (row) => {
    expect(refusalOfTask(submission, seat, { ...task, ...row.task } as Task)?.code).toBe(row.expected);
  });
});

test('only results without a commit carry their reason in the event', () => {
  const result = { round: 1, summary: 'Which one?', feedback: 0 };
  expect(roundResult({ ...result, outcome: 'question' }).reason).toBe('Which one?');
  expect(roundResult({ ...result, outcome: 'done' }).reason).toBeNull();
});

test('a reason that is cut within a character can be stored', () => {
  const summary = `a${'🎉'.repeat(2_000)}`;
  expect(roundResult({ round: 1, summary, feedback: 0, outcome: 'failed' }).reason?.isWellFormed()).toBe(
    true,
  );
});
