import { taskView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { budgetSubject } from './budget-subject.ts';

test('a call counts for the brief of its council or step, and other tasks send no new field', () => {
  const task = taskView({ kind: 'work' });
  const plain = { task_id: task.id, repository: task.repository };
  const step = { brief_id: 'b', brief_attempt: 1, step: 2, kind: 'planned' } as const;
  const amended = { ...task, kind: 'brief', plan_request: { plan_number: 2, kind: 'amendment' } } as const;
  expect(budgetSubject(task)).toStrictEqual(plain);
  expect(budgetSubject({ ...task, step })).toStrictEqual({ ...plain, brief_id: 'b' });
  expect(budgetSubject(amended)).toStrictEqual({ ...plain, brief_id: task.id, plan_number: 2 });
});
