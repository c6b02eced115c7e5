/** The rows of a pull request: all for its folded table, and those with something to report for its text. */
import { type taskPlans, type untested } from '@whoosh/contracts';
import {
  briefRows,
  CELL,
  LINE,
  type NamedRow,
  names,
  reportsUntested,
  type Style,
  UNTESTED_ROW,
  withoutQuotes,
} from '@whoosh/pull-request-text';
import { filesUrl } from '../../tasks/domain/forge-urls.ts';
import { type Evidence, isDone, type SubmittedResult } from './evidence.ts';
import { criteriaVerdict } from './step-criteria.ts';
import { type StoppedResult, takeoverRow } from './takeover-text.ts';
import { findSearched, untestedLines } from './untested.ts';
import { headDetails, headRows, reviewVerdict } from './verdicts.ts';

interface RowSources {
  readonly issue: Parameters<typeof filesUrl>[0];
  readonly results: readonly (Pick<SubmittedResult, 'outcome' | 'head'> &
    StoppedResult & {
      readonly search?: untested.Search | undefined;
      readonly planDifferences?: taskPlans.PlanDifferences | undefined;
    })[];
  readonly evidence: Evidence;
  readonly cost: string;
}

export function tableRows(sources: RowSources): NamedRow[] {
  const { plan, criteria, runs, places, review } = rowsOf(sources, CELL);
  const cost = { name: 'Cost', state: 'info', lines: [sources.cost] } as const;
  return [plan, criteria, ...runs, places, review, takeoverRow(sources.results), cost].filter(
    (row) => row !== undefined,
  );
}

export function shownRows(sources: RowSources): NamedRow[] {
  const { evidence, results } = sources;
  const { plan, criteria, runs, places, review } = rowsOf(
    { ...sources, evidence: withoutQuotes(evidence) },
    LINE,
  );
  const hasKnownFailure = Boolean(evidence.ci?.failingOnBase.length);
  const limited = runs.map((row) =>
    row.answer === 'checks' && row.state === 'success' && hasKnownFailure
      ? { ...row, state: 'info' as const }
      : row,
  );
  // The line of the passed rows does not name them.
  const named =
    review.state === 'success' ? { ...review, lines: [`Review: ${review.lines.join('. ')}`] } : review;
  const isUnreviewed =
    review.state === 'success' && !evidence.equivalent.includes(evidence.review?.commit ?? '');
  return [
    plan?.state === 'info' ? plan : undefined,
    criteria?.state === 'success' ? { ...criteria, lines: criteria.lines.slice(0, 1) } : criteria,
    ...briefRows(limited, evidence),
    reportsUntested(findSearched(results)?.search ?? {}) ? places : undefined,
    isUnreviewed ? undefined : named,
    takeoverRow(results, [`Cost: ${sources.cost}`]),
  ].filter((row) => row !== undefined);
}

function rowsOf({ issue, evidence, results }: RowSources, style: Style) {
  const criteria = criteriaVerdict(evidence.criteria, style);
  const differences = results.findLast(isDone)?.planDifferences;
  const lines = untestedLines(issue, results, evidence.change, style);
  return {
    plan: differences && planRow(differences, style),
    criteria: criteria && { name: 'Criteria', ...criteria },
    runs: [
      ...Object.values(headRows(evidence, style)),
      ...headDetails(evidence, style, filesUrl(issue, evidence.submitted)),
    ],
    places: lines.length === 0 ? undefined : ({ name: UNTESTED_ROW, state: 'info', lines } as const),
    review: { name: 'Review', ...reviewVerdict(evidence, style) },
  };
}

function planRow({ unplanned, unchanged }: taskPlans.PlanDifferences, style: Style): NamedRow {
  const lines = [
    ...(unplanned.length === 0 ? [] : [`**Not in the plan:** ${names(unplanned, style)}`]),
    ...(unchanged.length === 0 ? [] : [`**Planned, but not changed:** ${names(unchanged, style)}`]),
  ];
  return lines.length === 0
    ? { name: 'Plan', state: 'success', lines: ['It changes exactly the files of the accepted plan'] }
    : { name: 'Plan', state: 'info', lines };
}
