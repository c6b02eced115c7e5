import { expect, test } from 'vitest';
import { SimulatedScaling } from '../../../test/simulated-scaling.ts';
import { isUnderWay } from '../../deployments/domain/deployment.ts';
import { hasEnded } from './operation.ts';

const SEEDS = 400;
const MOMENTS_MAX = 3_000;

/** Checks what must hold at every moment. */
function check({ operation, deployments }: SimulatedScaling): void {
  const { waves, waveSizes, status } = operation;
  const open = waves.filter((wave) => wave.status === 'open');
  expect(open.length, 'open waves').toBeLessThanOrEqual(1);
  if (hasEnded(operation)) expect(open, 'open waves after the end').toEqual([]);
  // A wave starts only after all earlier ones have passed.
  expect(waves.slice(0, -1).every((wave) => wave.status === 'passed')).toBe(true);
  expect(waves.length).toBeLessThanOrEqual(waveSizes.length);
  if (status === 'completed')
    expect(waves.filter((wave) => wave.status === 'passed').length).toBe(waveSizes.length);
  for (const wave of waves) {
    const own = deployments.filter((one) => one.wave === wave.number);
    expect(own.length, `deployments of wave ${wave.number}`).toBe(waveSizes[wave.number - 1]);
    const desired = wave.status === 'rolled_back' ? 'absent' : 'present';
    expect(new Set(own.map((one) => one.desired))).toEqual(new Set([desired]));
    // An agent that ends after its wave has passed gets another attempt.
    const wereHealthy = own.every((one) => one.firstClaimAt !== null || one.attempt > 1);
    if (wave.status === 'passed')
      expect(wereHealthy, `all agents of wave ${wave.number} were healthy`).toBe(true);
  }
}

test(`every operation ends, and only its passed waves stay (${SEEDS} seeds)`, () => {
  const ends = new Map<string, number>();
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const simulated = new SimulatedScaling(seed);
    try {
      let moments = 0;
      for (; !hasEnded(simulated.operation) && moments < MOMENTS_MAX; moments += 1) {
        simulated.advance();
        check(simulated);
      }
      expect(hasEnded(simulated.operation), `ended after ${moments} moments`).toBe(true);
      simulated.settle();
      check(simulated);
      const { operation, deployments, agents } = simulated;
      const passed = new Set(
        operation.waves.filter(({ status }) => status === 'passed').map(({ number }) => number),
      );
      for (const { deploymentId } of agents) {
        const { wave } = deployments.find(({ id }) => id === deploymentId) ?? {};
        expect(passed.has(wave ?? 0), `the agent of ${deploymentId} belongs to a passed wave`).toBe(true);
      }
      const running = deployments.filter(isUnderWay).map(({ id }) => id);
      expect(agents.map(({ deploymentId }) => deploymentId).toSorted()).toEqual(running.toSorted());
      ends.set(operation.status, (ends.get(operation.status) ?? 0) + 1);
    } catch (cause) {
      throw new Error(`seed ${seed}`, { cause });
    }
  }
  // The seeds reach every end.
  expect([...ends.keys()].toSorted()).toEqual(['cancelled', 'completed', 'failed']);
});
