/**
 * The insights for Prometheus. They are gauges from the database, not counters of this process. So they are right after a restart, and each
 * replica reports the same values: aggregate them with `max`, not `sum`.
 */
import { type insights } from '@whoosh/contracts';
import { type Clock, type Instant } from '@whoosh/stdx';
import { Gauge, type Registry } from '@whoosh/lifecycle/telemetry';

const PERIOD_DAYS = [7, 30];
/** The repositories with the most pull requests get series of their own, and as many profiles. */
export const METRIC_GROUPS_MAX = 50;
const CACHE_MS = 60_000;

const GAUGES = [
  gauge('whoosh_insights_merged_ratio', 'Share of the ended pull requests that are merged', 'merged_share'),
  gauge(
    'whoosh_insights_unchanged_ratio',
    "Share of the merged pull requests without a person's change",
    'unchanged_share',
  ),
  gauge(
    'whoosh_insights_time_to_merge_seconds',
    'Median time from opening a pull request to its merge',
    'median_seconds_to_merge',
  ),
  gauge(
    'whoosh_insights_cost_per_merged_usd',
    'Cost of merged, closed and failed work per merged pull request',
    'cost_per_merged_usd',
  ),
  gauge('whoosh_insights_merged', 'Merged pull requests', 'merged'),
  gauge('whoosh_insights_closed', 'Pull requests that were closed without a merge', 'closed'),
  gauge(
    'whoosh_insights_changes_requested',
    'Merged pull requests in which a person has asked for a change',
    'changes_requested',
  ),
  gauge(
    'whoosh_insights_change_unknown',
    "Merged pull requests for which a person's change is not known",
    'change_unknown',
  ),
  gauge('whoosh_insights_cost_unknown', 'Merged pull requests whose cost is not known', 'cost_unknown'),
  gauge('whoosh_insights_cost_usd', 'Cost of merged, closed and failed work', 'cost_usd'),
  gauge('whoosh_insights_estimated_usd', 'The estimated part of whoosh_insights_cost_usd', 'estimated_usd'),
];

function gauge(name: string, help: string, figure: Exclude<keyof insights.Figures, 'takeovers'>) {
  return { name, help, figure };
}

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
  for (const { name, figure, help } of GAUGES) {
    const metric: Gauge = new Gauge({
      name,
      help: `${help}. By period (7d, 30d) and by all, repository or profile. Missing while unknown. All replicas report the same.`,
      labelNames: ['period', 'by', 'repository', 'profile'],
      registers: [registry],
      async collect() {
        const samples = await load();
        metric.reset();
        for (const { labels, figures } of samples)
          if (figures[figure] !== null) metric.set(labels, figures[figure]);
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
