/** Turns sums into the figures that `insights.DEFINITIONS` describes. */
import { insights, LIST_ITEMS_MAX } from '@whoosh/contracts';

/** Whole days in UTC, such as `2026-03-01`. Both ends belong to it. */
interface Days {
  readonly from: string;
  readonly to: string;
}

export interface Period extends Days {
  readonly interval: insights.Interval;
  /** The first and the last one can be shorter than the interval. */
  readonly parts: readonly Days[];
}

/** Costs are in millionths of a US dollar. All counts except `closed` and `takeovers` are about merged pull requests. */
export const NOTHING = {
  merged: 0,
  closed: 0,
  unchanged: 0,
  changed: 0,
  requested: 0,
  timed: 0,
  seconds: null as number | null,
  priced: 0,
  cost: 0,
  unmerged: 0,
  estimated: 0,
  unfinished: 0,
  other: 0,
  takeovers: 0,
};
export type Sums = Readonly<typeof NOTHING>;

/** The sums of all work or of one group, in the whole period or in one part of it. */
export interface SumRow extends Sums {
  readonly by: insights.Grouping | null;
  /** The id of the repository, or the name of the profile. */
  readonly key: string | null;
  readonly name: string | null;
  /** The index in `Period.parts`. */
  readonly part: number | null;
}

const toUsd = (cost: number): number => Math.round(cost) / 1_000_000;
const share = (part: number, whole: number): number | null => (whole === 0 ? null : part / whole);

export function computeFigures(sums: Sums): insights.Figures {
  const { merged, closed, unchanged, changed, priced, cost } = sums;
  return {
    merged,
    closed,
    merged_share: share(merged, merged + closed),
    unchanged,
    changed,
    change_unknown: merged - unchanged - changed,
    unchanged_share: share(unchanged, unchanged + changed),
    changes_requested: sums.requested,
    median_seconds_to_merge: sums.seconds === null ? null : Math.round(sums.seconds),
    time_unknown: merged - sums.timed,
    cost_usd: toUsd(cost),
    unmerged_usd: toUsd(sums.unmerged),
    estimated_usd: toUsd(sums.estimated),
    cost_unknown: merged - priced,
    cost_per_merged_usd: priced === 0 ? null : toUsd(cost / priced),
    unfinished_usd: toUsd(sums.unfinished),
    other_usd: toUsd(sums.other),
    ...(sums.takeovers > 0 && { takeovers: sums.takeovers }),
  };
}

/** The groups of one kind, those with the most pull requests first. */
export function rankGroups(rows: readonly SumRow[], by: insights.Grouping): SumRow[] {
  return rows
    .filter((row) => row.by === by && row.part === null)
    .toSorted(
      (a, b) =>
        b.merged + b.closed - (a.merged + a.closed) ||
        b.cost - a.cost ||
        (a.name ?? '').localeCompare(b.name ?? '', 'en'),
    );
}

export function arrangeInsights(
  { parts, ...period }: Period,
  rows: readonly SumRow[],
  withSeries: insights.Grouping | undefined,
): Omit<insights.Insights, 'undated' | 'is_current'> {
  const seriesOf = ({ by, key }: Pick<SumRow, 'by' | 'key'>): insights.Point[] => {
    const own = rows.filter((row) => row.by === by && row.key === key);
    return parts.map((days, index) => ({
      ...days,
      ...computeFigures(own.find(({ part }) => part === index) ?? NOTHING),
    }));
  };
  const list = (groups: readonly SumRow[]): insights.Group[] =>
    groups.slice(0, LIST_ITEMS_MAX).map((row, rank) => ({
      name: row.name,
      ...(row.by === 'repository' && row.key !== null && { repository_id: row.key }),
      ...computeFigures(row),
      ...(row.by === withSeries && rank < insights.GROUPS_WITH_SERIES_MAX && { series: seriesOf(row) }),
    }));
  const [repositories, profiles] = [rankGroups(rows, 'repository'), rankGroups(rows, 'profile')];
  const excess = ({ length }: readonly SumRow[]): number => Math.max(0, length - LIST_ITEMS_MAX);
  return {
    ...period,
    total: computeFigures(rows.find(({ by, part }) => by === null && part === null) ?? NOTHING),
    series: seriesOf({ by: null, key: null }),
    repositories: list(repositories),
    profiles: list(profiles),
    left_out: { repositories: excess(repositories), profiles: excess(profiles) },
    definitions: insights.DEFINITIONS,
  };
}
