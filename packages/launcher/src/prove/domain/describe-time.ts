import { type RunReason, type RunRecord } from '@whoosh/contracts/verification';

/** All other runs count as checks. */
const PURPOSES: Partial<Record<RunReason, string>> = {
  plan_choice: 'repair of steps',
  proof: 'proof',
  proof_repeat: 'proof',
  confirmation: 'proof',
  control: 'proof',
  old_tests: 'old tests',
  no_single_tests: 'proof',
  changed_test_support: 'old tests',
  empty_build_cache: 'build cache',
  untested: 'untested changes',
};

/** Says where the time went, in one line. */
export function describeTime(runs: readonly RunRecord[], totalMs: number): string {
  const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
  if (runs.length === 0) return `Time: ${seconds(totalMs)}`;
  const sum = (some: typeof runs, field: 'preparation_ms' | 'duration_ms'): string =>
    seconds(some.reduce((ms, run) => ms + run[field], 0));
  const parts = [...Map.groupBy(runs, ({ reason }) => PURPOSES[reason] ?? 'checks')].map(
    ([purpose, some]) => `${purpose} ${sum(some, 'duration_ms')}`,
  );
  const restMs = runs.reduce((ms, run) => ms - run.preparation_ms - run.duration_ms, totalMs);
  if (restMs > 0) parts.push(`start and clean-up ${seconds(restMs)}`);
  const count = runs.length === 1 ? '1 run' : `${runs.length} runs, which can overlap`;
  return `Time: ${seconds(totalMs)} (preparation ${sum(runs, 'preparation_ms')}, ${parts.join(', ')}; ${count})`;
}
