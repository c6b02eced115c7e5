import { type councils } from '@whoosh/contracts';
import { type AgentSession, RestError } from '@whoosh/deployed-agent';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { expect, test } from 'vitest';
import { readInput } from './planning-input.ts';

const ORDER = { title: 'Design Brief: tea', body: 'Sell tea.' };
const STAGE = { brief: { stage: 'planning', text: '', needs: [] } };

function readAfter(status: number, task: object) {
  const rest = {
    planningInput: () => Promise.reject(new RestError('no answer', { status, retryAfterMs: 0 })),
    task: () => Promise.resolve({ ...ORDER, ...task }),
  };
  const log = { info() {}, warn() {} };
  return readInput(
    { rest: rest as unknown as AgentSession['rest'], taskId: 'task' },
    { attempt: 1 } as councils.CouncilView,
    new AbortController().signal,
    log as unknown as Log,
  );
}

test('a member waits for the input of a monitor that knows the call', async () => {
  expect(await readAfter(503, STAGE)).toBeUndefined();
});

test.each([
  ['monitor', 503, {}],
  ['gateway', 404, STAGE],
])('with a %s of an earlier version, a member works on the task', async (_, status, task) => {
  expect(await readAfter(status, task)).toMatchObject({ brief: ORDER, isMissing: true });
});
