import { expect, test } from 'vitest';
import * as z from 'zod';
import { EVENTS } from '@whoosh/contracts';
import { eventOwner } from './event-owner.ts';

const ID = '0190f3a0-0000-7000-8000-000000000001';

test('every event leads to a repository by a field that it has, except those of scaling', () => {
  const unowned = EVENTS.filter(({ type, data }) => {
    const fields = Object.keys(data instanceof z.ZodObject ? data.shape : {});
    return eventOwner({ type, data: Object.fromEntries(fields.map((field) => [field, ID])) }) === undefined;
  });
  expect(new Set(unowned.map(({ noun }) => noun))).toEqual(new Set(['scaling']));
});

test.each([
  ['a task from another source', { type: 'whoosh.task.opened.v1', data: { id: ID, repository_id: null } }],
  [
    'an agent without a deployment',
    { type: 'whoosh.agent.online.v1', data: { id: ID, deployment_id: null } },
  ],
  ['an event of a later version', { type: 'whoosh.release.made.v1', data: { repository_id: ID } }],
  ['a message that is no event', ['whoosh.task.opened.v1']],
])('%s belongs to no repository', (_name, event) => {
  expect(eventOwner(event)).toBeUndefined();
});
