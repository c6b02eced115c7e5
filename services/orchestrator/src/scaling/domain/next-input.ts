/** Decides what a scaling operation does next. Pure and level-triggered: after a crash, the same stored state gives the same input. */
import { type Instant } from '@whoosh/stdx';
import { type Deployment } from '../../deployments/domain/deployment.ts';
import { type Limit, limitMs } from '../../time/domain/limits.ts';
import { agentsGate, type Gate, healthySince, combineGates } from './gates.ts';
import { hasEnded, openWave, type ScalingInput, type ScalingOperation } from './operation.ts';

/** An inconclusive gate is checked again for this long before the operation is held. */
const CONCLUSIVE_WITHIN: Limit = { msMin: 10_000, beats: 2 };

export interface ScalingView {
  /** The deployments of the open wave. */
  readonly deployments: readonly Deployment[];
  readonly beatMs: number | undefined;
  readonly now: Instant;
}

export type NextInput =
  | { readonly type: 'wait' }
  /** The agents of the wave are healthy: now the other gates decide, see {@link inputOfGates}. */
  | { readonly type: 'check'; readonly agents: Gate }
  | { readonly type: 'input'; readonly input: ScalingInput };

const WAIT: NextInput = { type: 'wait' };

export function nextInput(operation: ScalingOperation, { deployments, beatMs, now }: ScalingView): NextInput {
  if (hasEnded(operation)) return WAIT;
  const wave = openWave(operation);
  if (wave === undefined) {
    const endedAt = operation.waves.at(-1)?.endedAt;
    const isDue = endedAt == null || now - endedAt >= operation.staggerBeats * (beatMs ?? 0);
    return isDue ? { type: 'input', input: { type: 'wave_started', at: now } } : WAIT;
  }
  const minHealthyMs = operation.minHealthyBeats * (beatMs ?? 0);
  const agents = agentsGate({ deployments, startedAt: wave.startedAt, minHealthyMs, beatMs, now });
  if (agents === undefined) return WAIT;
  if (agents.result === 'fail') {
    return { type: 'input', input: { type: 'wave_checked', at: now, result: 'fail', gates: [agents] } };
  }
  return operation.status === 'held' ? WAIT : { type: 'check', agents };
}

/**
 * The input for a wave with healthy agents. An inconclusive gate gets some time before the operation is held: a restarted orchestrator,
 * for example, has not received a beat yet. Undefined: check again.
 */
export function inputOfGates(
  operation: ScalingOperation,
  gates: readonly Gate[],
  { deployments, beatMs, now }: ScalingView,
): ScalingInput | undefined {
  const wave = openWave(operation);
  if (wave === undefined) return undefined;
  const result = combineGates(gates);
  if (result !== 'inconclusive') return { type: 'wave_checked', at: now, result, gates };
  if (wave.isAccepted) return { type: 'wave_checked', at: now, result: 'pass', gates };
  const checkedForMs =
    now - healthySince(deployments, wave.startedAt) - operation.minHealthyBeats * (beatMs ?? 0);
  if (checkedForMs < limitMs(CONCLUSIVE_WITHIN, beatMs)) return undefined;
  return { type: 'wave_checked', at: now, result, gates };
}
