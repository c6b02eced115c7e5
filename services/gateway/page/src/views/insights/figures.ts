/** How the four figures are named and written, in the headlines, the plots and the tables. */
import type { insights } from '@whoosh/contracts';
import { dollars, duration, percent } from '../../live/format.ts';

type Figures = insights.Figures;

export interface Figure {
  readonly key: Exclude<keyof insights.Insights['definitions'], 'scope'>;
  readonly title: string;
  readonly unit: 'share' | 'seconds' | 'usd';
  /** What the figure is computed from, and what is not known. */
  readonly basis: (figures: Figures) => readonly (string | false)[];
}

const DAY_SECONDS = 86_400;
export const number = (count: number): string => count.toLocaleString('en');
const unknown = (count: number): string | false => count > 0 && `not known for ${number(count)} merged`;

export const FIGURES: readonly Figure[] = [
  {
    key: 'merged_share',
    title: 'Pull requests merged',
    unit: 'share',
    basis: ({ merged, closed }) => [`${number(merged)} merged`, `${number(closed)} closed`],
  },
  {
    key: 'unchanged_share',
    title: 'Merged without a person’s change',
    unit: 'share',
    basis: ({ unchanged, changed, change_unknown: rest, changes_requested: requested }) => [
      unchanged + changed > 0 && `${number(unchanged)} of ${number(unchanged + changed)}`,
      unknown(rest),
      requested > 0 && `changes requested on ${number(requested)}`,
    ],
  },
  {
    key: 'median_seconds_to_merge',
    title: 'Time to merge',
    unit: 'seconds',
    basis: ({ merged, time_unknown: rest }) => [
      merged > rest && `median of ${number(merged - rest)}`,
      unknown(rest),
    ],
  },
  {
    key: 'cost_per_merged_usd',
    title: 'Cost per merged pull request',
    unit: 'usd',
    basis: ({ cost_usd: cost, unmerged_usd: lost, estimated_usd: estimated, cost_unknown: rest }) => [
      cost > 0 && `${dollars(cost)} in all`,
      lost > 0 && `${dollars(lost)} for closed or failed work`,
      estimated > 0 && `${dollars(estimated)} estimated`,
      unknown(rest),
    ],
  },
];

/** A share is written as 0 % or 100 % only when it is exactly that. */
export function formatAmount(unit: Figure['unit'], value: number): string {
  if (unit === 'usd') return dollars(value);
  if (unit === 'share') return percent(value % 1 === 0 ? value : Math.min(0.99, Math.max(0.01, value)));
  return value < 2 * DAY_SECONDS ? duration(value * 1_000) : `${(value / DAY_SECONDS).toFixed(1)} d`;
}

/** A dash means that there is nothing to measure. */
export function formatFigure({ key, unit }: Figure, figures: Figures): string {
  const value = figures[key];
  if (value === null) return figures.merged > 0 ? 'unknown' : '–';
  return `${unit === 'usd' && figures.estimated_usd > 0 ? '≈ ' : ''}${formatAmount(unit, value)}`;
}

export function formatDays({ from, to }: Pick<insights.Point, 'from' | 'to'>, hasYear = false): string {
  const year = hasYear ? 'numeric' : undefined;
  const format = new Intl.DateTimeFormat('en', { year, month: 'short', day: 'numeric', timeZone: 'UTC' });
  return format.formatRange(Date.parse(from), Date.parse(to));
}

export function groupName({ name }: insights.Group): string {
  return name ?? 'Unknown profile';
}

/** One line of each plot. */
export interface Line {
  readonly name: string;
  readonly points: readonly insights.Point[];
}

export function listLines({ repositories, profiles, series }: insights.Insights): Line[] {
  const lines = [...repositories, ...profiles].flatMap((group) =>
    group.series ? [{ name: groupName(group), points: group.series }] : [],
  );
  return lines.length > 0 ? lines : [{ name: 'All', points: series }];
}
