/**
 * Simulates one scaling operation with the real rules of operation, deployments and reconciler. A seed decides how agents behave, what the
 * gates report, when an administrator decides, and when the orchestrator crashes.
 */
import { Random } from '@whoosh/stdx';
import {
  type Deployment,
  type DeploymentInput,
  stepDeployment,
} from '../src/deployments/domain/deployment.ts';
import { type Observed } from '../src/runtime/domain/observed.ts';
import { HEALTHY_WITHIN, limitMs } from '../src/time/domain/limits.ts';
import { plan, type PlanStep } from '../src/deployments/domain/plan.ts';
import { type Gate } from '../src/scaling/domain/gates.ts';
import { inputOfGates, nextInput } from '../src/scaling/domain/next-input.ts';
import {
  deploymentChange,
  hasEnded,
  openWave,
  type ScalingInput,
  type ScalingOperation,
  stepScaling,
  waveSizes,
} from '../src/scaling/domain/operation.ts';
import { waveDeployments } from '../src/scaling/domain/wave-deployments.ts';
import { begun } from './domain-fixtures.ts';

const BEAT_MS = 2_000;
const PROFILE = { id: 'builtin', capabilities: ['*'] };

type Fate = 'works' | 'crashes' | 'silent' | 'does_not_start';

interface RunningAgent extends Observed {
  readonly fate: Fate;
  readonly startedAt: number;
}

export class SimulatedScaling {
  readonly random: Random;
  operation: ScalingOperation;
  deployments: readonly Deployment[] = [];
  agents: readonly RunningAgent[] = [];
  now = 1_000_000;
  #nextId = 0;
  /** An input that was decided before a crash or by another replica, and reaches the database late. */
  #late: { readonly input: ScalingInput; readonly revision: number } | undefined;
  readonly #faults: number;

  constructor(seed: number) {
    this.random = new Random(seed);
    this.#faults = this.random.pick([0, 0.02, 0.2]);
    const agents = this.random.int(1, 20);
    const sizes = waveSizes(agents, { size: this.random.int(1, 6), canary: this.random.chance(0.5) });
    const order = {
      id: '01890a5d-ac96-774b-bcce-b302099a8057',
      direction: 'up',
      role: 'developer',
      agents,
      waveSizes: sizes,
      staggerBeats: this.random.int(0, 2),
      minHealthyBeats: this.random.int(0, 3),
      requestedBy: 'user:ada',
    } as const;
    this.operation = stepScaling(undefined, { type: 'requested', at: this.now, order }).state;
  }

  /** A moment passes. Each part of the orchestrator acts or is down. */
  advance(): void {
    this.now += this.random.int(100, 3_000);
    this.#runAgents();
    if (this.random.chance(0.8)) this.#control();
    if (this.random.chance(0.8)) this.#reconcile();
    this.#decideAsAdministrator();
  }

  /** Lets the reconciler finish. */
  settle(): void {
    for (let pass = 0; pass < 3; pass += 1) this.#reconcile();
  }

  #control(): void {
    if (this.#late !== undefined && this.random.chance(0.3)) {
      this.#apply(this.#late.input, this.#late.revision);
      this.#late = undefined;
    }
    const input = this.#nextInput();
    if (input === undefined) return;
    const { revision } = this.operation;
    const fault = this.random.next();
    // A crash before the transaction: nothing is stored. Or it commits later, or the controller does not know that it has committed.
    if (fault < 0.1) return;
    if (fault < 0.2) this.#late = { input, revision };
    else this.#apply(input, revision);
    if (fault > 0.9) this.#apply(input, revision);
  }

  #nextInput(): ScalingInput | undefined {
    const number = openWave(this.operation)?.number;
    const deployments = this.deployments.filter(({ wave }) => wave === number);
    const view = { deployments, beatMs: BEAT_MS, now: this.now };
    const next = nextInput(this.operation, view);
    if (next.type === 'input') return next.input;
    if (next.type === 'wait') return undefined;
    return inputOfGates(this.operation, [next.agents, this.#gate()], view);
  }

  #gate(): Gate {
    const drawn = this.random.next();
    const result = drawn < this.#faults ? 'fail' : drawn < 2 * this.#faults ? 'inconclusive' : 'pass';
    return { gate: 'backbeat', result, reason: 'drawn' };
  }

  /** One transaction, as the controller makes it. */
  #apply(input: ScalingInput, revision = this.operation.revision): void {
    if (revision !== this.operation.revision) return;
    const before = this.operation;
    this.operation = stepScaling(before, input).state;
    const { started, rolledBack } = deploymentChange(before, this.operation);
    if (started !== undefined) {
      const newId = () => `d${String((this.#nextId += 1)).padStart(3, '0')}`;
      const wants = waveDeployments(this.operation, started, {
        newId,
        runtime: 'process',
        image: 'i',
        profile: PROFILE,
      });
      const created = wants.map(
        (want) =>
          stepDeployment(undefined, { type: 'wanted', at: this.now, reason: 'scaled up', want }).state,
      );
      this.deployments = [...this.deployments, ...created];
    }
    for (const { id, wave } of this.deployments) {
      if (wave === rolledBack?.number)
        this.#change(id, { type: 'unwanted', at: this.now, reason: 'rolled back' });
    }
  }

  #decideAsAdministrator(): void {
    const drawn = this.random.next();
    const by = 'user:ada';
    if (this.operation.status === 'held' && drawn < 0.3) this.#apply({ type: 'resumed', at: this.now, by });
    else if (!hasEnded(this.operation) && drawn > 0.998) this.#apply({ type: 'cancelled', at: this.now, by });
  }

  #reconcile(): void {
    for (const { deploymentId, steps } of plan({
      deployments: this.deployments.filter(({ status }) => status !== 'removed'),
      observed: this.agents,
      agentsMax: new Map([['profile:builtin', 1]]),
      now: this.now,
    })) {
      for (const step of steps) {
        // A crash between two steps.
        if (this.random.chance(0.05) && !hasEnded(this.operation)) break;
        this.#take(deploymentId, step);
      }
    }
  }

  #take(id: string, step: PlanStep): void {
    const at = this.now;
    if (step.type === 'remove') this.agents = this.agents.filter(({ ref }) => ref !== step.ref);
    else if (step.type === 'begin') this.#begin(id);
    else if (step.type === 'see_running') {
      this.#change(id, { type: 'seen_running', at, generation: step.generation, runtimeRef: step.ref });
    } else if (step.type === 'end') {
      const { generation, reason } = step;
      this.#change(id, { type: 'ended', at, generation, reason, retryInMs: 2_000 });
    } else if (step.type === 'gone') this.#change(id, { type: 'gone', at });
  }

  #begin(id: string): void {
    const healthyDeadlineAt = this.now + limitMs(HEALTHY_WITHIN, BEAT_MS);
    this.#change(id, { ...begun(this.now), healthyDeadlineAt });
    const { generation } = this.deployments.find((one) => one.id === id) as Deployment;
    const isBad = this.random.chance(this.#faults);
    const fate = isBad ? this.random.pick<Fate>(['crashes', 'silent', 'does_not_start']) : 'works';
    if (fate === 'does_not_start') {
      const reason = 'there is no such image';
      this.#change(id, { type: 'ended', at: this.now, generation, reason, retryInMs: 2_000 });
      return;
    }
    const agent = {
      ref: `${id}.${generation}`,
      deploymentId: id,
      generation,
      state: 'starting',
      fate,
    } as const;
    this.agents = [...this.agents, { ...agent, startedAt: this.now }];
  }

  #runAgents(): void {
    this.agents = this.agents.map((agent) => {
      const age = this.now - agent.startedAt;
      if (agent.fate === 'crashes' && age > 4_000)
        return { ...agent, state: 'ended', reason: 'it exited with 1' };
      return age > 1_000 && agent.state === 'starting' ? { ...agent, state: 'running' } : agent;
    });
    for (const { deploymentId, fate, state } of this.agents) {
      if (state === 'running' && fate !== 'silent')
        this.#change(deploymentId, { type: 'claim_heard', at: this.now });
    }
  }

  #change(id: string, input: DeploymentInput): void {
    this.deployments = this.deployments.map((one) =>
      one.id === id ? stepDeployment(one, input).state : one,
    );
  }
}
