import { describe, expect, test } from 'vitest';
import { ClusterSimulation } from './cluster-simulation.ts';

/** `SIMULATION_SEEDS=n` runs n seeds, from 0 on. */
const SEEDS = Number(process.env['SIMULATION_SEEDS'] ?? 120);
/** Seeds that once found a bug. */
const FOUND_ONCE = [3_927, 364_179];
const MUTANT_SEEDS_MAX = 400;

test('no index is sent twice after any failure, and the beat returns', { timeout: 600_000 }, () => {
  let [beats, elections] = [0, 0];
  for (const seed of [...Array(SEEDS).keys(), ...FOUND_ONCE]) {
    const outcome = new ClusterSimulation(seed).run();
    beats += outcome.beats;
    elections += outcome.elections;
    expect(outcome.violations, `replay with: node services/pulse/sim/run.ts ${seed} 1`).toEqual([]);
  }
  expect(beats).toBeGreaterThan(SEEDS * 8);
  if (SEEDS > 50) expect(elections).toBeGreaterThan(SEEDS * 2);
});

test('with the reservation alone, every index has one sender', { timeout: 600_000 }, () => {
  let outside = 0;
  for (let seed = 0; seed < SEEDS / 2; seed += 1) {
    const { violations, outsideLease } = new ClusterSimulation(seed, 'lease_ignored').run();
    expect(violations, `seed ${seed}`).toEqual([]);
    outside += outsideLease;
  }
  expect(outside).toBeGreaterThan(0);
});

describe('the simulation finds a pulse that', () => {
  test.each([
    { mutant: 'publish_unreserved', fault: 'publishes what it has only proposed' },
    { mutant: 'lease_only', fault: 'trusts its lease alone' },
  ] as const)('$fault', { timeout: 600_000 }, ({ mutant }) => {
    const found = Array.from({ length: MUTANT_SEEDS_MAX }, (_, seed) => seed).find((seed) =>
      new ClusterSimulation(seed, mutant).run().violations.some((violation) => / and by /.test(violation)),
    );
    expect(found).toBeDefined();
  });
});
