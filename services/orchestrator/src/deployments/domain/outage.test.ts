import { expect, test } from 'vitest';
import { begun, newDeployment } from '../../../test/domain-fixtures.ts';
import { type Observed } from '../../runtime/domain/observed.ts';
import { type Deployment, type DeploymentInput, stepDeployment } from './deployment.ts';
import { POSTPONED_MS } from '../../time/domain/limits.ts';
import { isExcused, type Outage, relevantOutage } from './outage.ts';
import { plan, type PlanStep } from './plan.ts';

const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;

test.each([
  ['that lasts', true, { reason: 'no gateway', lastAt: MINUTE_MS }, undefined],
  ['that ended less than a minute ago', true, { reason: undefined, lastAt: 1 }, undefined],
  ['that ended a minute ago', false, { reason: undefined, lastAt: 0 }, undefined],
  ['that ended a minute ago, with a beat every 30 s', true, { reason: undefined, lastAt: 0 }, 30_000],
])('an outage %s matters: %s', (_which, expected, outage, beatMs) => {
  expect(relevantOutage(outage, beatMs, MINUTE_MS) === outage).toBe(expected);
});

test.each([
  ['before the end of an outage', true, 99],
  ['after it', false, 101],
])('the end of an agent whose deployment last changed %s is excused: %s', (_when, expected, updatedAt) => {
  expect(isExcused({ updatedAt }, { reason: undefined, lastAt: 100 })).toBe(expected);
  expect(isExcused({ updatedAt }, undefined)).toBe(false);
});

/** One deployment with its agent, second by second, with the real rules. */
class SimulatedDeployment {
  deployment: Deployment = newDeployment();
  now = 0;
  starts = 0;
  #agent: (Observed & { lastContactAt: number }) | undefined;
  #outage: Outage | undefined;
  readonly #crashesAfterMs: number;

  constructor(crashesAfterMs = Number.POSITIVE_INFINITY) {
    this.#crashesAfterMs = crashesAfterMs;
  }

  pass(ms: number, missing?: 'gateway' | 'NATS'): void {
    for (const end = this.now + ms; this.now < end; this.now += SECOND_MS) {
      if (missing) this.#outage = { reason: `no ${missing}`, lastAt: this.now };
      else if (this.#outage) this.#outage = { reason: undefined, lastAt: this.#outage.lastAt };
      this.#runAgent(missing);
      const [planned] = plan({
        deployments: [this.deployment],
        observed: this.#agent ? [this.#agent] : [],
        outage: relevantOutage(this.#outage, undefined, this.now),
        now: this.now,
      });
      for (const step of planned?.steps ?? []) this.#take(step);
    }
  }

  /** Like a real agent: it needs the gateway to register, and beats or the gateway to continue. It stops after a minute without them. */
  #runAgent(missing: 'gateway' | 'NATS' | undefined): void {
    const agent = this.#agent;
    if (agent === undefined) return;
    const isRegistered = this.deployment.status === 'healthy';
    if (missing === undefined || (missing === 'gateway' && isRegistered)) {
      agent.lastContactAt = this.now;
      this.#change({ type: 'claim_heard', at: this.now });
    }
    const isCrash = this.now - this.deployment.updatedAt >= this.#crashesAfterMs;
    const isEnded = isCrash || this.now - agent.lastContactAt > MINUTE_MS;
    this.#agent = { ...agent, state: isEnded ? 'ended' : 'running' };
  }

  #take(step: PlanStep): void {
    const at = this.now;
    if (step.type === 'begin') {
      this.#change(begun(at));
      const { id: deploymentId, generation } = this.deployment;
      this.#agent = { ref: 'r', deploymentId, generation, state: 'starting', lastContactAt: at };
      this.starts += 1;
    } else if (step.type === 'remove') this.#agent = undefined;
    else if (step.type === 'see_running') {
      this.#change({ type: 'seen_running', at, generation: step.generation, runtimeRef: step.ref });
    } else if (step.type === 'end' || step.type === 'postpone') {
      const type = step.type === 'end' ? 'ended' : 'postponed';
      const { generation, reason } = step;
      this.#change({ type, at, generation, reason, retryInMs: POSTPONED_MS });
    } else if (step.type === 'hold') this.#change({ type: 'held', at, reason: step.reason });
  }

  #change(input: DeploymentInput): void {
    this.deployment = stepDeployment(this.deployment, input).state;
  }
}

test('a running agent continues during an outage of the gateway', () => {
  const simulated = new SimulatedDeployment();
  simulated.pass(MINUTE_MS);
  simulated.pass(10 * MINUTE_MS, 'gateway');
  expect(simulated.deployment).toMatchObject({ status: 'healthy', attempt: 1, generation: 1 });
});

test('ten outages of NATS of ten minutes cost no attempt, and one start each', () => {
  const simulated = new SimulatedDeployment();
  simulated.pass(MINUTE_MS);
  for (let outage = 0; outage < 10; outage += 1) {
    simulated.pass(10 * MINUTE_MS, 'NATS');
    expect(simulated.deployment).toMatchObject({ status: 'wanted', reason: 'no NATS' });
    simulated.pass(2 * MINUTE_MS);
    expect(simulated.deployment).toMatchObject({ status: 'healthy', attempt: 1 });
  }
  expect(simulated.starts).toBe(11);
});

test('an agent that started just before an outage gets its full time afterwards', () => {
  const simulated = new SimulatedDeployment();
  simulated.pass(2 * SECOND_MS);
  simulated.pass(59 * SECOND_MS, 'gateway');
  simulated.pass(10 * SECOND_MS);
  expect(simulated.deployment).toMatchObject({ status: 'healthy', attempt: 1, generation: 1 });
});

test('an agent that crashes by itself is given up, however often the gateway fails', () => {
  const simulated = new SimulatedDeployment(20 * SECOND_MS);
  for (let outage = 0; outage < 10; outage += 1) {
    simulated.pass(MINUTE_MS);
    simulated.pass(10 * SECOND_MS, 'gateway');
  }
  expect(simulated.deployment).toMatchObject({ status: 'failed', retryAt: null });
});
