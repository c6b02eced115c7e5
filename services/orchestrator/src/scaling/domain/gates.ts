/**
 * The health gates of a wave. Pure: each gate judges what was observed. `inconclusive` means that the observation is missing, not that
 * something is wrong.
 */
import { scaling } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type Deployment } from '../../deployments/domain/deployment.ts';
import { type Limit, limitMs } from '../../time/domain/limits.ts';

export interface Gate {
  readonly gate: 'agents' | 'backbeat' | 'chorus' | 'kaching';
  readonly result: 'pass' | 'fail' | 'inconclusive';
  readonly reason: string;
}

/** All agents of a wave must be healthy within this time. */
const PROGRESS_WITHIN: Limit = { msMin: 300_000, beats: 20 };
/** A beat that is later than this did not arrive. */
const BEAT_WITHIN: Limit = { msMin: 5_000, beats: 3 };
/** How much too late beats may arrive: this share of a beat, and at least a second, because starting agents delays other processes. */
const DRIFT_SHARE_MAX = 0.1;
const DRIFT_MS_MIN = 1_000;
const ERROR_CHARACTERS_MAX = 150;
/** The share of the agents seen lately that must be online. */
const ONLINE_SHARE_MIN = 0.5;

/** None of these can become healthy in its first attempt. */
const ENDED: ReadonlySet<Deployment['status']> = new Set(['failed', 'draining', 'removed']);

type WaveDeployment = Pick<Deployment, 'status' | 'attempt' | 'reason' | 'firstClaimAt' | 'agentId'>;

export interface WaveAgents {
  readonly deployments: readonly WaveDeployment[];
  readonly startedAt: Instant;
  readonly minHealthyMs: number;
  readonly beatMs: number | undefined;
  readonly now: Instant;
}

/** Undefined while the agents need more time. One failed attempt is enough to fail, even if the next attempt runs already. */
export function agentsGate({
  deployments,
  startedAt,
  minHealthyMs,
  beatMs,
  now,
}: WaveAgents): Gate | undefined {
  const gate = 'agents';
  const failed = deployments.find(({ status, attempt }) => ENDED.has(status) || attempt > 1);
  if (failed !== undefined) {
    const reason = `${failed.agentId}: ${failed.reason ?? 'its first attempt failed'}`;
    return {
      gate,
      result: 'fail',
      reason: reason.slice(0, scaling.GATE_REASON_CHARACTERS_MAX).toWellFormed(),
    };
  }
  const healthy = deployments.filter(({ status }) => status === 'healthy');
  if (healthy.length < deployments.length) {
    const isLate = now - startedAt >= limitMs(PROGRESS_WITHIN, beatMs);
    const reason = `only ${healthy.length} of ${deployments.length} agents became healthy in time`;
    return isLate ? { gate, result: 'fail', reason } : undefined;
  }
  if (now - healthySince(deployments, startedAt) < minHealthyMs) return undefined;
  return { gate, result: 'pass', reason: `${healthy.length} of ${deployments.length} agents are healthy` };
}

/** When the last agent of the wave became healthy. */
export function healthySince(
  deployments: readonly Pick<Deployment, 'firstClaimAt'>[],
  startedAt: Instant,
): Instant {
  return Math.max(startedAt, ...deployments.map(({ firstClaimAt }) => firstClaimAt ?? startedAt));
}

export interface BeatObservation {
  readonly isConnected: boolean;
  /** Undefined before the first beat. */
  readonly beatMs: number | undefined;
  readonly lastBeatAgeMs: number | undefined;
  /** How much later than its grid the last beat arrived. */
  readonly offsetMs: number;
}

export function backbeatGate({ isConnected, beatMs, lastBeatAgeMs, offsetMs }: BeatObservation): Gate {
  const gate = 'backbeat';
  if (!isConnected) return { gate, result: 'inconclusive', reason: 'no connection to NATS' };
  if (beatMs === undefined || lastBeatAgeMs === undefined) {
    return { gate, result: 'inconclusive', reason: 'no beat received yet' };
  }
  if (lastBeatAgeMs > limitMs(BEAT_WITHIN, beatMs)) {
    return { gate, result: 'fail', reason: `no beat for ${Math.round(lastBeatAgeMs / 1_000)} s` };
  }
  const driftMs = Math.round(Math.abs(offsetMs));
  if (driftMs > Math.max(DRIFT_MS_MIN, DRIFT_SHARE_MAX * beatMs)) {
    return { gate, result: 'fail', reason: `beats arrive ${driftMs} ms off their time` };
  }
  return { gate, result: 'pass', reason: 'beats arrive in time' };
}

/** @param seen agents that sent a StatusClaim lately; those of them that still do are online */
export function chorusGate({ seen, online }: { readonly seen: number; readonly online: number }): Gate {
  const gate = 'chorus';
  if (seen === 0) return { gate, result: 'inconclusive', reason: 'no agent was online lately' };
  const result = online / seen >= ONLINE_SHARE_MIN ? 'pass' : 'fail';
  return { gate, result, reason: `${online} of ${seen} agents are online` };
}

/**
 * A server that is broken or unreachable refuses no licence.
 *
 * @param response the HTTP status of the licence server, or why there is none
 */
export function kachingGate(response: { readonly status: number } | { readonly error: string }): Gate {
  const gate = 'kaching';
  if ('error' in response)
    return {
      gate,
      result: 'inconclusive',
      reason: `no response: ${response.error.slice(0, ERROR_CHARACTERS_MAX)}`,
    };
  const { status } = response;
  const result = status >= 500 ? 'inconclusive' : status >= 200 && status < 300 ? 'pass' : 'fail';
  return { gate, result, reason: `it responded with ${status}` };
}

/** One failed gate fails the wave. */
export function combineGates(gates: readonly Gate[]): Gate['result'] {
  if (gates.some(({ result }) => result === 'fail')) return 'fail';
  return gates.some(({ result }) => result === 'inconclusive') ? 'inconclusive' : 'pass';
}
