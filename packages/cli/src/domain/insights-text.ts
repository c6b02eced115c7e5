import type { insights } from '@whoosh/contracts';
import { plural } from '@whoosh/stdx';
import { fields, table } from './table.ts';
import { duration } from './words.ts';

type Figures = insights.Figures;

const dollars = (amount: number): string =>
  amount > 0 && amount < 0.01 ? 'under $0.01' : `$${amount.toFixed(2)}`;
/** Only an exact share is written as 0 % or 100 %. */
const percent = (share: number): string =>
  `${share % 1 === 0 ? share * 100 : Math.min(99, Math.max(1, Math.round(share * 100)))} %`;
const unknown = (amount: number): string | false => amount > 0 && `unknown for ${amount}`;

function figureTexts(figures: Figures): string[] {
  const write = (value: number | null, format: (known: number) => string): string =>
    value === null ? (figures.merged > 0 ? 'unknown' : '–') : format(value);
  return [
    write(figures.merged_share, percent),
    write(figures.unchanged_share, percent),
    write(figures.median_seconds_to_merge, (seconds) => duration(seconds * 1_000)),
    write(figures.cost_per_merged_usd, (cost) => `${figures.estimated_usd > 0 ? '≈ ' : ''}${dollars(cost)}`),
  ];
}

/** @param rows `repository`, `profile`, or the interval of the series */
export function insightsText(data: insights.Insights, rows: string, hasDefinitions: boolean): string {
  const { total, definitions } = data;
  const hasEnded = total.merged + total.closed > 0 || total.cost_usd > 0;
  const parts = hasEnded
    ? [headlines(total), rowTable(data, rows)]
    : ['No pull request has ended in this period.'];
  const leftOut = { repository: data.left_out.repositories, profile: data.left_out.profiles }[rows] ?? 0;
  const notes = [
    leftOut > 0 && `${leftOut} more with fewer pull requests count only in the totals.`,
    total.takeovers !== undefined &&
      `${plural(total.takeovers, 'takeover')} by a fallback. Each counts for the profile that has stopped.`,
    total.unfinished_usd > 0 &&
      `Not in the figures: ${dollars(total.unfinished_usd)} for work that has not ended.`,
    total.other_usd > 0 &&
      `Not in the figures: ${dollars(total.other_usd)} for planning, answers and the pull requests of people.`,
    data.undated > 0 &&
      `An earlier release has not stored the end of ${plural(data.undated, 'pull request')}. No period counts them.`,
    !data.is_current && 'The newest merges or costs may be missing: WHOOSH could not read them yet.',
  ];
  const defined = [
    definitions.scope,
    `Merged: ${definitions.merged_share}`,
    `Without a person's change: ${definitions.unchanged_share}`,
    `Time to merge: ${definitions.median_seconds_to_merge}`,
    `Cost per merged: ${definitions.cost_per_merged_usd}`,
  ];
  return [
    `${data.from} to ${data.to} (UTC)`,
    ...parts,
    notes.filter(Boolean).join('\n'),
    ...(hasDefinitions ? defined : []),
  ]
    .filter(Boolean)
    .join('\n\n');
}

function headlines(total: Figures): string {
  const { merged, closed, unchanged, changed, changes_requested: requested, cost_usd: cost } = total;
  const bases = [
    ['merged', `${merged} merged`, `${closed} closed`],
    [
      "without a person's change",
      unchanged + changed > 0 && `${unchanged} of ${unchanged + changed}`,
      unknown(total.change_unknown),
      requested > 0 && `changes requested on ${requested}`,
    ],
    ['median time to merge', unknown(total.time_unknown)],
    [
      'cost per merged',
      cost > 0 && `${dollars(cost)} in all`,
      total.unmerged_usd > 0 && `${dollars(total.unmerged_usd)} for closed or failed work`,
      total.estimated_usd > 0 && `${dollars(total.estimated_usd)} estimated`,
      unknown(total.cost_unknown),
    ],
  ] as const;
  const texts = figureTexts(total);
  return fields(
    bases.map(([name, ...basis], index) => {
      const note = basis.filter(Boolean).join(', ');
      return [name, `${texts[index]}${note && ` (${note})`}`];
    }),
  );
}

function rowTable({ total, repositories, profiles, series }: insights.Insights, rows: string): string {
  const groups = { repository: repositories, profile: profiles }[rows];
  const named = groups ?? series.map((point) => ({ ...point, name: point.from }));
  // A profile that never finishes has no cost per merged pull request.
  const more = (...cells: string[]): string[] => (total.takeovers === undefined ? [] : cells);
  return table(
    [
      rows.toUpperCase(),
      'MERGED',
      'CLOSED',
      'SHARE',
      'UNCHANGED',
      'TIME',
      'COST',
      ...more('TOTAL COST', 'TAKEOVERS'),
    ],
    named.map((one) => [
      one.name ?? 'unknown',
      String(one.merged),
      String(one.closed),
      ...figureTexts(one),
      ...more(dollars(one.cost_usd), String(one.takeovers ?? 0)),
    ]),
  );
}
