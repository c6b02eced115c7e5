import { type Figures, percentile } from '../row.ts';

/** Median, p95, p99 and maximum in milliseconds. */
export function quantiles(name: string, samples: readonly number[]): Figures {
  const parts = [0.5, 0.95, 0.99, 1].map((share) => percentile(samples, share));
  return { [`${name}_p50/p95/p99/max_ms`]: parts.join('/') };
}
