/** Decides whether and when a process that ended by itself is started again. */

export interface RestartPolicy {
  /**
   * The limit for a process that was never ready: a restart does not correct a wrong setting.
   * One that was ready has no limit, since its cause can end by itself, as a full disk does.
   */
  readonly restartsBeforeReadyMax: number;
  /** After this run time, earlier restarts no longer count. */
  readonly stableAfterMs: number;
  readonly firstDelayMs: number;
  readonly delayMaxMs: number;
}

export const restartPolicy: RestartPolicy = {
  restartsBeforeReadyMax: 2,
  stableAfterMs: 60_000,
  firstDelayMs: 250,
  delayMaxMs: 15_000,
};

export type Restart =
  | { readonly again: true; readonly delayMs: number; readonly attempt: number }
  | { readonly again: false };

export interface Ended {
  /** Restarts since the process last ran stably. */
  readonly attempt: number;
  readonly ranMs: number;
  /** Whether it was ready at any time of this run. */
  readonly wasReady: boolean;
}

export function nextRestart(policy: RestartPolicy, { attempt, ranMs, wasReady }: Ended): Restart {
  const next = ranMs >= policy.stableAfterMs ? 1 : attempt + 1;
  if (!wasReady && next > policy.restartsBeforeReadyMax) return { again: false };
  return {
    again: true,
    attempt: next,
    delayMs: Math.min(policy.delayMaxMs, policy.firstDelayMs * 2 ** (next - 1)),
  };
}
