import { type untested } from '@whoosh/contracts';
import {
  briefRows,
  evidenceList,
  foldedEvidence,
  MARKS,
  type NamedRow,
  problemList,
  withoutQuotes,
} from './brief-rows.ts';
import { checkDetails } from './checks-text.ts';
import { CELL, foldedSection, LINE } from './inline-text.ts';
import { sanitizeLine } from './sanitize.ts';
import { describeSearch, describeUntested, reportsUntested, UNTESTED_ROW } from './untested-text.ts';
import {
  countExpectations,
  finishedChecks,
  listRows,
  NAMES_MAX,
  type Row,
  type RowEvidence,
  type Style,
  worstOf,
} from './rows/index.ts';

const NOTICES_SHOWN_MAX = 10;

export interface RunResults extends RowEvidence {
  readonly untested?: untested.UntestedChanges | undefined;
  /** Replaces `untested` where the search is a run of its own, which can fail. */
  readonly search?: untested.Search | undefined;
  readonly notices: readonly string[];
}

export function rowTable(
  subject: string,
  heading: string,
  rows: readonly Pick<Row, 'name' | 'lines'>[],
): string {
  const body = rows.map(({ name, lines }) => `| ${name} | ${lines.join('<br>')} |`);
  return [`| ${subject} |${heading && ` ${heading}`} |`, '|:--|:--|', ...body].join('\n');
}

const VERDICTS = {
  failure: 'needs your attention',
  blocked: 'could not be checked',
  pending: 'has open results',
  success: 'has passed',
};

/** Returns the report on a change that no agent has made: the verdict, what needs a person, and then the evidence. */
export function runReport(subject: string, results: RunResults): string {
  const { search, untested: found, filesUrl } = results;
  const untestedRow = (style: Style): NamedRow[] => {
    const lines = search
      ? describeSearch(search, style, filesUrl)
      : found && describeUntested(found, style, filesUrl);
    return lines ? [{ name: UNTESTED_ROW, state: 'info', lines }] : [];
  };
  const rows = listRows(results, CELL);
  const brief = [
    ...briefRows(listRows(withoutQuotes(results), LINE), results),
    ...(reportsUntested(search ?? { found }) ? untestedRow(LINE) : []),
  ];
  const { state } = worstOf(...rows);
  const verdict = [`${subject} ${VERDICTS[state]}`, ...countExpectations(results.proof)].join('. ');
  return [
    `${MARKS[state]} **${verdict}.** Found by running the tests, without a model.`,
    problemList(brief, warningList(results.notices)),
    checkDetails(finishedChecks(results)),
    evidenceList(brief),
    foldedEvidence(rowTable(subject, '', [...rows, ...untestedRow(CELL)]), ...furtherItems(rows)),
  ]
    .filter(Boolean)
    .join('\n\n');
}

/** Returns a folded list for each row that has no room for all its items. */
export function furtherItems(rows: readonly Pick<Row, 'name' | 'items'>[]): string[] {
  return rows.flatMap(({ name, items = [] }) => {
    const rest = items.slice(NAMES_MAX).map(({ text }) => `- ${text}`);
    return rest.length === 0 ? [] : foldedSection(`${name}, continued`, rest.join('\n'));
  });
}

/** What a person must know first. */
export function warningList(warnings: readonly string[]): string {
  const rows = warnings.map((warning) => `- ⚠️ ${sanitizeLine(warning, 1_000)}`);
  const [shown, rest] = [rows.slice(0, NOTICES_SHOWN_MAX).join('\n'), rows.slice(NOTICES_SHOWN_MAX)];
  if (rest.length === 0) return shown;
  return `${shown}\n\n<details><summary>⚠️ ${rest.length} more</summary>\n\n${rest.join('\n')}\n\n</details>`;
}
