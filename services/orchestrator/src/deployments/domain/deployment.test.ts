import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { anyDeploymentInput, begun, newDeployment } from '../../../test/domain-fixtures.ts';
import { type Deployment, type DeploymentInput, stepDeployment } from './deployment.ts';
import { ATTEMPTS_MAX } from '../../time/domain/limits.ts';

const fresh = newDeployment();
const running = (generation = 1): DeploymentInput => ({
  type: 'seen_running',
  at: 2,
  generation,
  runtimeRef: 'r',
});
const claimed: DeploymentInput = { type: 'claim_heard', at: 3 };
const ended = (generation = 1, at = 4): DeploymentInput => ({
  type: 'ended',
  at,
  generation,
  reason: 'its agent ended',
  retryInMs: 1_000,
});
const postponed = (at = 4): DeploymentInput => ({
  type: 'postponed',
  at,
  generation: 1,
  reason: 'no gateway',
  retryInMs: 1_000,
});
const unwanted: DeploymentInput = { type: 'unwanted', at: 5, reason: 'the council is done' };

function after(...inputs: DeploymentInput[]): Deployment {
  return inputs.reduce((deployment, input) => stepDeployment(deployment, input).state, fresh);
}

describe('a deployment', () => {
  test.each([
    { name: 'is creating when an attempt begins', inputs: [begun()], status: 'creating' },
    { name: 'is running when its agent was seen', inputs: [begun(), running()], status: 'running' },
    { name: 'is healthy with its first claim', inputs: [begun(), running(), claimed], status: 'healthy' },
    {
      name: 'stays running when the claim came before its agent was seen',
      inputs: [begun(), claimed, running()],
      status: 'running',
    },
    { name: 'stays creating after a claim alone', inputs: [begun(), claimed], status: 'creating' },
    { name: 'fails when its agent ended', inputs: [begun(), running(), claimed, ended()], status: 'failed' },
    {
      name: 'does not begin again before the retry time',
      inputs: [begun(), ended(), begun(500)],
      status: 'failed',
    },
    { name: 'begins again at the retry time', inputs: [begun(), ended(), begun(1_004)], status: 'creating' },
    {
      name: 'begins again when the clock was set back by an hour',
      inputs: [begun(), ended(1, 3_600_000), begun(5_000)],
      status: 'creating',
    },
    {
      name: 'waits for an interrupted agent for the longest back-off at most',
      inputs: [begun(), postponed(3_600_000), begun(5_000)],
      status: 'creating',
    },
    {
      name: 'ignores a running agent of an older attempt',
      inputs: [begun(), begun(2), running(1)],
      status: 'creating',
    },
    {
      name: 'ignores the end of an older attempt',
      inputs: [begun(), begun(2), running(2), ended(1)],
      status: 'running',
    },
    {
      name: 'drains when it is no longer desired',
      inputs: [begun(), running(), unwanted],
      status: 'draining',
    },
    { name: 'does not begin when it is no longer desired', inputs: [unwanted, begun()], status: 'draining' },
    {
      name: 'is removed when its agent has stopped',
      inputs: [unwanted, { type: 'gone', at: 6 }],
      status: 'removed',
    },
    {
      name: 'is not removed while it is desired',
      inputs: [begun(), { type: 'gone', at: 6 }],
      status: 'creating',
    },
  ] satisfies { name: string; inputs: DeploymentInput[]; status: string }[])(
    '$name',
    ({ inputs, status }) => {
      expect(after(...inputs).status).toBe(status);
    },
  );

  test('each started agent has its own generation; only failures count as attempts', () => {
    expect(after(begun(), begun(2))).toMatchObject({ attempt: 1, generation: 2 });
    expect(after(begun(), ended(), begun(2_000))).toMatchObject({ attempt: 2, generation: 2 });
  });

  test('an interruption of a healthy agent counts as no attempt', () => {
    const waiting = after(begun(), running(), claimed, postponed());
    expect(waiting).toMatchObject({ status: 'wanted', attempt: 1, runtimeRef: null, retryAt: 1_004 });
  });

  test('a new attempt resets the first claim, the deadline and the retry time', () => {
    const again = after(begun(), running(), claimed, ended(), begun(5_000));
    expect(again).toMatchObject({ firstClaimAt: null, healthyDeadlineAt: 65_000, retryAt: null });
  });

  test('has no retry time after the last attempt, and the reason says so', () => {
    let deployment = fresh;
    for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
      const at = attempt * 10_000;
      deployment = stepDeployment(deployment, begun(at)).state;
      const step = stepDeployment(deployment, ended(deployment.generation, at + 1));
      deployment = step.state;
      expect(deployment.retryAt === null).toBe(attempt === ATTEMPTS_MAX);
      expect(step.transitions[0]?.reason.includes('no further attempt')).toBe(attempt === ATTEMPTS_MAX);
    }
    expect(stepDeployment(deployment, begun(1e9)).transitions).toEqual([]);
  });
});

test('a deployment that is no longer desired never runs again, after any inputs', async () => {
  await fc.assert(
    fc.property(fc.array(anyDeploymentInput), fc.array(anyDeploymentInput), (before, later) => {
      const end = [...before, unwanted, ...later].reduce(
        (deployment, input) => stepDeployment(deployment, input).state,
        fresh,
      );
      expect(['draining', 'removed']).toContain(end.status);
    }),
  );
});

test('revisions have no gap, transitions chain, and no generation is used twice', async () => {
  await fc.assert(
    fc.property(fc.array(anyDeploymentInput, { maxLength: 40 }), (inputs) => {
      let deployment = fresh;
      const generations: number[] = [];
      for (const input of inputs) {
        const step = stepDeployment(deployment, input);
        let { status, revision } = deployment;
        for (const transition of step.transitions) {
          expect(transition.from).toBe(status);
          expect(transition.state.revision).toBe(revision + 1);
          if (transition.to === 'creating') generations.push(transition.state.generation);
          status = transition.to;
          revision += 1;
        }
        expect(step.state).toMatchObject({ status, revision });
        expect(step.state.attempt).toBeLessThanOrEqual(ATTEMPTS_MAX);
        deployment = step.state;
      }
      expect(new Set(generations).size).toBe(generations.length);
    }),
  );
});
