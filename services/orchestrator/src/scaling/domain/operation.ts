/**
 * The rules of a scaling operation: `running → completed`, or `failed` when a wave fails its gates, or `cancelled`. While a gate is
 * inconclusive, it is `held` until an administrator decides. Its waves run one after another: `open → passed`, or `rolled_back`.
 */
import { assert, type Instant } from '@whoosh/stdx';
import { type Gate } from './gates.ts';

export type ScalingStatus = 'running' | 'held' | 'completed' | 'failed' | 'cancelled';

export interface Wave {
  /** From 1. */
  readonly number: number;
  readonly agents: number;
  readonly status: 'open' | 'passed' | 'rolled_back';
  /** An administrator has accepted its inconclusive gates. */
  readonly isAccepted: boolean;
  /** As last checked. */
  readonly gates: readonly Gate[];
  readonly startedAt: Instant;
  readonly endedAt: Instant | null;
}

/** What somebody asked for. */
export interface ScalingRequest {
  readonly id: string;
  readonly direction: 'up' | 'down';
  readonly role: string;
  readonly agents: number;
  /** The agents of each planned wave. Empty when agents are removed. */
  readonly waveSizes: readonly number[];
  readonly staggerBeats: number;
  readonly minHealthyBeats: number;
  readonly requestedBy: string;
}

export interface ScalingOperation extends ScalingRequest {
  readonly status: ScalingStatus;
  readonly reason: string;
  /** Those that have started, in order. */
  readonly waves: readonly Wave[];
  readonly revision: number;
  readonly createdAt: Instant;
  readonly updatedAt: Instant;
}

/** Stored in the history as they are: a replay reads the values of `type`. */
export type ScalingInput =
  // The history stores inputs as they are, so the field keeps its name.
  | { readonly type: 'requested'; readonly at: Instant; readonly order: ScalingRequest }
  | { readonly type: 'wave_started'; readonly at: Instant }
  | {
      readonly type: 'wave_checked';
      readonly at: Instant;
      readonly result: Gate['result'];
      readonly gates: readonly Gate[];
    }
  | { readonly type: 'resumed'; readonly at: Instant; readonly by: string }
  | { readonly type: 'cancelled'; readonly at: Instant; readonly by: string };

export type ScalingEvent =
  | 'started'
  | 'wave_started'
  | 'wave_passed'
  | 'held'
  | 'resumed'
  | 'completed'
  | 'failed'
  | 'cancelled';

/** One change with the operation as it was after it. */
export interface ScalingTransition {
  readonly name: ScalingEvent;
  readonly state: ScalingOperation;
  readonly from: ScalingStatus | null;
  readonly to: ScalingStatus;
  readonly reason: string;
}

export interface ScalingStep {
  readonly state: ScalingOperation;
  readonly transitions: readonly ScalingTransition[];
}

/** Applies an input. An input that does not fit the state, because it is late or repeated, changes nothing. */
export function stepScaling(operation: ScalingOperation | undefined, input: ScalingInput): ScalingStep {
  if (operation === undefined) {
    if (input.type !== 'requested')
      throw new TypeError(`an operation begins as requested, not ${input.type}`);
    return create(input);
  }
  if (hasEnded(operation)) return unchanged(operation);
  switch (input.type) {
    case 'requested':
      return unchanged(operation);
    case 'wave_started':
      return startWave(operation, input.at);
    case 'wave_checked':
      return endWave(operation, input);
    case 'resumed':
      return resume(operation, input);
    case 'cancelled':
      return cancel(operation, input);
  }
}

export function hasEnded({ status }: Pick<ScalingOperation, 'status'>): boolean {
  return status !== 'running' && status !== 'held';
}

export function openWave({ waves }: Pick<ScalingOperation, 'waves'>): Wave | undefined {
  const last = waves.at(-1);
  return last?.status === 'open' ? last : undefined;
}

/** What a change means for deployments: they are stored in the transaction of the change, so no crash can separate them. */
export interface DeploymentChange {
  /** Its deployments are created. */
  readonly started?: Wave;
  /** Its deployments are removed. */
  readonly rolledBack?: Wave;
}

export function deploymentChange(before: ScalingOperation, after: ScalingOperation): DeploymentChange {
  const wave = after.waves.at(-1);
  if (wave === undefined || after.revision === before.revision) return {};
  if (after.waves.length > before.waves.length) return { started: wave };
  return wave.status === 'rolled_back' ? { rolledBack: wave } : {};
}

/** Splits the agents into waves. A canary is a first wave with one agent. */
export function waveSizes(agents: number, { size, canary }: { size: number; canary: boolean }): number[] {
  const first = canary && agents > 0 ? [1] : [];
  const rest = agents - first.length;
  const full = Array.from({ length: Math.floor(rest / size) }, () => size);
  return [...first, ...full, ...(rest % size > 0 ? [rest % size] : [])];
}

function create({ at, order: request }: Extract<ScalingInput, { type: 'requested' }>): ScalingStep {
  const { direction, agents, role } = request;
  const isUp = direction === 'up';
  const status = isUp ? 'running' : 'completed';
  const reason = isUp
    ? `${agents} more ${role} requested by ${request.requestedBy}`
    : `${agents} ${role} removed by ${request.requestedBy}`;
  const state: ScalingOperation = {
    ...request,
    status,
    reason,
    waves: [],
    revision: 1,
    createdAt: at,
    updatedAt: at,
  };
  return {
    state,
    transitions: [{ name: isUp ? 'started' : 'completed', state, from: null, to: status, reason }],
  };
}

function startWave(before: ScalingOperation, at: Instant): ScalingStep {
  const { waves, waveSizes: sizes } = before;
  const agents = sizes[waves.length];
  if (before.status !== 'running' || openWave(before) !== undefined || agents === undefined) {
    return unchanged(before);
  }
  const number = waves.length + 1;
  const wave = {
    number,
    agents,
    status: 'open',
    isAccepted: false,
    gates: [],
    startedAt: at,
    endedAt: null,
  } as const;
  const reason = `wave ${number} of ${sizes.length} starts with ${agents} ${agents === 1 ? 'agent' : 'agents'}`;
  return change(before, { status: 'running', waves: [...waves, wave] }, at, 'wave_started', reason);
}

function endWave(
  before: ScalingOperation,
  { at, result, gates }: Extract<ScalingInput, { type: 'wave_checked' }>,
): ScalingStep {
  const wave = openWave(before);
  if (wave === undefined) return unchanged(before);
  const name = `wave ${wave.number} of ${before.waveSizes.length}`;
  if (result === 'fail') {
    const waves = replaceLast(before, { ...wave, status: 'rolled_back', gates, endedAt: at });
    const reason = `${name} was rolled back: ${joinReasons(gates, 'fail')}`;
    return change(before, { status: 'failed', waves }, at, 'failed', reason);
  }
  // Only an administrator continues an operation that is held.
  if (before.status === 'held') return unchanged(before);
  if (result === 'inconclusive') {
    const reason = `${name} waits for a decision: ${joinReasons(gates, 'inconclusive')}`;
    return change(
      before,
      { status: 'held', waves: replaceLast(before, { ...wave, gates }) },
      at,
      'held',
      reason,
    );
  }
  const waves = replaceLast(before, { ...wave, status: 'passed', gates, endedAt: at });
  return waves.length === before.waveSizes.length
    ? change(
        before,
        { status: 'completed', waves },
        at,
        'completed',
        `all ${before.agents} agents are healthy`,
      )
    : change(before, { status: 'running', waves }, at, 'wave_passed', `${name} passed its health gates`);
}

function resume(
  before: ScalingOperation,
  { at, by }: Extract<ScalingInput, { type: 'resumed' }>,
): ScalingStep {
  if (before.status !== 'held') return unchanged(before);
  const wave = openWave(before);
  assert(wave, 'only an operation with an open wave is held');
  const waves = replaceLast(before, { ...wave, isAccepted: true });
  return change(before, { status: 'running', waves }, at, 'resumed', `${by} accepted the inconclusive gates`);
}

function cancel(
  before: ScalingOperation,
  { at, by }: Extract<ScalingInput, { type: 'cancelled' }>,
): ScalingStep {
  const wave = openWave(before);
  const waves =
    wave === undefined ? before.waves : replaceLast(before, { ...wave, status: 'rolled_back', endedAt: at });
  return change(before, { status: 'cancelled', waves }, at, 'cancelled', `cancelled by ${by}`);
}

function replaceLast({ waves }: ScalingOperation, wave: Wave): readonly Wave[] {
  return [...waves.slice(0, -1), wave];
}

function joinReasons(gates: readonly Gate[], which: Gate['result']): string {
  return gates
    .filter(({ result }) => result === which)
    .map(({ gate, reason }) => `${gate}: ${reason}`)
    .join('; ');
}

function unchanged(state: ScalingOperation): ScalingStep {
  return { state, transitions: [] };
}

function change(
  before: ScalingOperation,
  changed: Pick<ScalingOperation, 'status' | 'waves'>,
  at: Instant,
  name: ScalingEvent,
  reason: string,
): ScalingStep {
  const state: ScalingOperation = {
    ...before,
    ...changed,
    reason,
    revision: before.revision + 1,
    updatedAt: at,
  };
  return { state, transitions: [{ name, state, from: before.status, to: changed.status, reason }] };
}
