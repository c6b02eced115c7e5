/** Decides whether a measured value stays flat while the system works. */
export interface Sample {
  readonly atMs: number;
  readonly value: number;
}

/**
 * How much a value can grow after the warm-up: by this share of its median, or by this much. The larger one counts, because small values
 * change by large shares.
 */
const GROWTH_LIMITS = {
  /** Memory of one process. The garbage collector lets it vary. */
  rss_mb: { share: 0.15, min: 30 },
  heap_mb: { share: 0.15, min: 20 },
  /** Own memory of one process of PostgreSQL, on average. A session fills its caches when it first uses a table. */
  session_mb: { share: 0.25, min: 2 },
  /** Open files and sockets of one process. */
  handles: { share: 0.1, min: 15 },
  /** Sessions in PostgreSQL. */
  connections: { share: 0.1, min: 5 },
  /** Messages that wait in the tables of services. */
  backlog: { share: 0, min: 200 },
  // The following values vary with the speed of the work. When nothing is deleted, they grow by more than their median.
  rows: { share: 0.5, min: 100 },
  table_mb: { share: 0.5, min: 2 },
  /** PostgreSQL writes its log in files of 16 MB. */
  wal_mb: { share: 0.5, min: 64 },
  stream_mb: { share: 0.5, min: 1 },
  /** One folder of the run. NATS frees its files in blocks of 8 MB. */
  disk_mb: { share: 0.5, min: 24 },
  /** Work folders of agents. Their size would grow with the repository. */
  checkouts: { share: 0.5, min: 10 },
  /** A table of `record-tables.ts`. It can also grow by {@link RECORDS_MB_PER_MINUTE_MAX}. */
  records_mb: { share: 0.2, min: 1 },
} as const;
/** The soak creates about 25 tasks per minute. */
const RECORDS_MB_PER_MINUTE_MAX = 0.1;

export interface Series {
  /** The process, stream, table or folder. */
  readonly owner: string;
  readonly kind: keyof typeof GROWTH_LIMITS;
  readonly samples: readonly Sample[];
}

/** Compilers, caches and connection pools need this share of the run until they have their size. */
const WARM_UP_SHARE = 0.3;
const SAMPLES_MIN = 10;
const MS_PER_MINUTE = 60_000;

export interface Trend {
  readonly series: Series;
  readonly median: number;
  /** From the end of the warm-up to the end of the run, along the slope. */
  readonly growth: number;
  readonly limit: number;
  readonly isFlat: boolean;
}

export function trendOf(series: Series): Trend {
  const { kind, samples } = series;
  const [first, last] = [samples.at(0)?.atMs ?? 0, samples.at(-1)?.atMs ?? 0];
  const warm = samples.filter(({ atMs }) => atMs >= first + (last - first) * WARM_UP_SHARE);
  if (warm.length < SAMPLES_MIN)
    return { series, median: Number.NaN, growth: Number.NaN, limit: 0, isFlat: false };
  const durationMs = last - (warm[0]?.atMs ?? 0);
  const median = medianOf(warm.map(({ value }) => value));
  const growth = slopeOf(warm) * durationMs;
  const { min, share } = GROWTH_LIMITS[kind];
  const byWork = kind === 'records_mb' ? (RECORDS_MB_PER_MINUTE_MAX * durationMs) / MS_PER_MINUTE : 0;
  const limit = Math.max(min, share * median, byWork);
  return { series, median, growth, limit, isFlat: growth <= limit };
}

/** The median of the slopes between all pairs (Theil–Sen). Single peaks do not change it. */
function slopeOf(samples: readonly Sample[]): number {
  const slopes: number[] = [];
  for (const [at, one] of samples.entries()) {
    for (const other of samples.slice(at + 1))
      slopes.push((other.value - one.value) / (other.atMs - one.atMs));
  }
  return medianOf(slopes);
}

function medianOf(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
}
