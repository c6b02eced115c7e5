/**
 * The insights for Prometheus. They are gauges from the database, not counters of this process. So they are right after a restart, and each
 * replica reports the same values: aggregate them with `max`, not `sum`.
 */
import { type insights } from '@whoosh/contracts';
import { type Clock, type Instant } from '@whoosh/stdx';
import { Gauge, type Registry } from '@whoosh/telemetry';

const PERIOD_DAYS = [7, 30];
/** The repositories with the most pull requests get series of their own, and as many profiles. */
export const METRIC_GROUPS_MAX = 50;
const CACHE_MS = 60_000;

const GAUGES: readonly (readonly [name: string, figure: keyof insights.Figures, help: string])[] = [
  ['merged_ratio', 'merged_share', 'Share of the ended pull requests that are merged'],
  ['unchanged_ratio', 'unchanged_share', "Share of the merged pull requests without a person's change"],
  [
    'time_to_merge_seconds',
    'median_seconds_to_merge',
    'Median time from opening a pull request to its merge',
  ],
  [
    'cost_per_merged_usd',
    'cost_per_merged_usd',
    'Cost of merged, closed and failed work per merged pull request',
  ],
  ['merged', 'merged', 'Merged pull requests'],
  ['closed', 'closed', 'Pull requests that were closed without a merge'],
  ['changes_requested', 'changes_requested', 'Merged pull requests in which a person has asked for a change'],
  ['change_unknown', 'change_unknown', "Merged pull requests for which a person's change is not known"],
  ['cost_unknown', 'cost_unknown', 'Merged pull requests whose cost is not known'],
  ['cost_usd', 'cost_usd', 'Cost of merged, closed and failed work'],
  ['estimated_usd', 'estimated_usd', 'The estimated part of whoosh_insights_cost_usd'],
];

interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly figures: insights.Figures;
}

type Read = (days: readonly number[]) => Promise<ReadonlyMap<number, Pick<insights.Insights, Part>>>;
type Part = 'total' | 'repositories' | 'profiles';

/**
 * Only a scrape reads the figures. Returns a function that empties the cache.
 *
 * @param read must neither reject nor take long, because the other metrics wait for it
 */
export function registerInsightMetrics(registry: Registry, clock: Clock, read: Read): () => void {
  let cached: { readonly at: Instant; readonly samples: Promise<Sample[]> } | undefined;
  const load = (): Promise<Sample[]> => {
    if (cached === undefined || Math.abs(clock.now() - cached.at) >= CACHE_MS)
      cached = { at: clock.now(), samples: read(PERIOD_DAYS).then(listSamples) };
    return cached.samples;
  };
  for (const [name, figure, help] of GAUGES) {
    const gauge: Gauge = new Gauge({
      name: `whoosh_insights_${name}`,
      help: `${help}. By period (7d, 30d) and by all, repository or profile. Missing while unknown. All replicas report the same.`,
      labelNames: ['period', 'by', 'repository', 'profile'],
      registers: [registry],
      async collect() {
        const samples = await load();
        gauge.reset();
        for (const { labels, figures } of samples)
          if (figures[figure] !== null) gauge.set(labels, figures[figure]);
      },
    });
  }
  return () => (cached = undefined);
}

function listSamples(periods: Awaited<ReturnType<Read>>): Sample[] {
  return [...periods].flatMap(([days, { total, repositories, profiles }]) => {
    const period = `${days}d`;
    const samplesOf = (by: insights.Grouping, groups: readonly insights.Group[]): Sample[] =>
      groups
        .slice(0, METRIC_GROUPS_MAX)
        // A removed repository can have the name of a present one. The larger one is set last.
        .toReversed()
        .map((figures) => ({ labels: { period, by, [by]: figures.name ?? '' }, figures }));
    return [
      { labels: { period, by: 'all' }, figures: total },
      ...samplesOf('repository', repositories),
      ...samplesOf('profile', profiles),
    ];
  });
}
