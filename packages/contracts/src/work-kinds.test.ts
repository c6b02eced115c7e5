import { expect, test } from 'vitest';
import { viewFields, WORK_EXAMPLES } from './testing/index.ts';
import { WORK_KINDS, type WorkFields, type WorkKind, workKind, workRules } from './work-kinds.ts';

const KINDS = Object.keys(WORK_KINDS) as WorkKind[];

test.each(KINDS)('the work of an agent, the stored task and its view all show the kind %s', (kind) => {
  const { request, ...task } = WORK_EXAMPLES[kind];
  const shapes = [{ ...task, request }, { ...task, work: { request } }, viewFields(kind)];
  expect(shapes.map((shape) => workKind(shape))).toEqual([kind, kind, kind]);
});

test.each(KINDS.filter((kind) => !WORK_KINDS[kind].needsCouncil))(
  'a service that knows only the goal of %s grants the same rights',
  (kind) => {
    const { request, pushesTo, roles, opensPullRequest, onlyAnswers } = WORK_KINDS[kind];
    expect(WORK_EXAMPLES[kind].request).toMatchObject(request);
    expect(workRules({ goal: request.goal })).toMatchObject({
      pushesTo,
      roles,
      opensPullRequest,
      onlyAnswers,
    });
  },
);

test.each<[string, WorkFields | null, WorkKind]>([
  ['work without a request', null, 'change'],
  ['a question on the issue of a trial', { ...WORK_EXAMPLES.trial, ...WORK_EXAMPLES.answer }, 'answer'],
  ['a schedule with the name of another source', { upkeep: { source: 'failed-updates' } }, 'schedule'],
  ['a stopped review', { kind: 'other', goal: 'review' }, 'review'],
  ['an unknown goal', { goal: 'deploy' as never }, 'answer'],
  ['an unknown kind of answer', { goal: 'answer', asks_for: 'fix' as never }, 'answer'],
])('%s gets its kind', (_name, fields, kind) => {
  expect(workKind(fields)).toBe(kind);
});
