/** Which replicas Prometheus should read. A lost one stays in the list, so that it shows as down, until another one replaces it. */

export const SCRAPE_PATHS = { targets: '/metrics/targets', replica: '/metrics/replica' } as const;

/** Nothing tells a lost replica from one that an operator has removed, so it cannot stay for ever. */
export const LOST_KEPT_MS = 60 * 60_000;
/** During an update, the new replica starts at most this long before the old one ends. */
const OVERLAP_MS = 2 * 60_000;
const TARGETS_MAX = 1_000;

interface Replica {
  readonly service: string;
  readonly replica: string;
}

export interface KnownTarget<Target extends Replica> {
  readonly target: Target;
  readonly firstSeenMs: number;
  readonly lastSeenMs: number;
  /** Each replica replaces only one other. */
  readonly hasReplaced: boolean;
}

export function instanceLabel({ service, replica }: Replica): string {
  return `${service}/${replica}`;
}

export function reconcileTargets<Target extends Replica>(
  known: readonly KnownTarget<Target>[],
  answering: readonly Target[],
  nowMs: number,
): KnownTarget<Target>[] {
  const all = new Map(known.map((each) => [instanceLabel(each.target), each]));
  for (const target of answering) {
    const key = instanceLabel(target);
    all.set(key, { firstSeenMs: nowMs, hasReplaced: false, ...all.get(key), target, lastSeenMs: nowMs });
  }
  for (const [key, lost] of all) {
    if (lost.lastSeenMs === nowMs) continue;
    const successor = all
      .values()
      .find(
        ({ target, firstSeenMs, lastSeenMs, hasReplaced }) =>
          target.service === lost.target.service &&
          lastSeenMs === nowMs &&
          !hasReplaced &&
          firstSeenMs > Math.max(lost.firstSeenMs, lost.lastSeenMs - OVERLAP_MS),
      );
    if (successor) all.set(instanceLabel(successor.target), { ...successor, hasReplaced: true });
    if (successor || nowMs - lost.lastSeenMs > LOST_KEPT_MS) all.delete(key);
  }
  return [...all.values()].slice(-TARGETS_MAX);
}

/** prom-client names three gauges like counters, which promtool refuses. Each is only the sum of the gauge without `_total`. */
export function withoutMisnamedGauges(metrics: string): string {
  return metrics.replaceAll(/^(?:# \w+ )?nodejs_active_(?:handles|requests|resources)_total\b.*\n/gm, '');
}
