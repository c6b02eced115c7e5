import { type proof, type untested, type work } from '@whoosh/contracts';
import { checkDetails } from './checks-text.ts';
import { CELL, type Style } from './inline-text.ts';
import { sanitizeLine } from './sanitize.ts';
import { describeSearch, describeUntested, UNTESTED_ROW } from './untested-text.ts';
import { judgeChecks, judgeProof, judgeWeakened, type Verdict } from './verdicts.ts';

const NOTICES_SHOWN_MAX = 10;

export interface RunResults {
  readonly checks: readonly work.CheckResult[];
  /** Null when there is no change to prove. */
  readonly proof?: proof.Proof | null | undefined;
  readonly untested?: untested.UntestedChanges | undefined;
  /** Replaces `untested` where the search is a run of its own, which can fail. */
  readonly search?: untested.Search | undefined;
  /** See `describeUntested`. */
  readonly filesUrl?: string | undefined;
  readonly notices: readonly string[];
}

export function runRows(
  { checks, proof: found }: RunResults,
  style: Style,
): (readonly [name: string, verdict: Verdict])[] {
  const checked = ['Checks', judgeChecks(checks, style)] as const;
  if (found === null) return [checked];
  return [
    checked,
    ['Proof', judgeProof(found, style)],
    ['Tests removed or weakened', judgeWeakened(found, style)],
  ];
}

/** Returns the table for a change that no agent has made, with the warnings and outputs below it. */
export function runReport(subject: string, results: RunResults): string {
  const { search, untested: found, filesUrl } = results;
  const places = search
    ? describeSearch(search, CELL, filesUrl)
    : found && describeUntested(found, CELL, filesUrl);
  const table = [
    `| ${subject} | Found by running the tests, without a model |`,
    '|:--|:--|',
    ...runRows(results, CELL).map(([name, { lines }]) => `| ${name} | ${lines.join('<br>')} |`),
    ...(places ? [`| ${UNTESTED_ROW} | ${places.join('<br>')} |`] : []),
  ];
  return [table.join('\n'), warningList(results.notices), checkDetails(results.checks)]
    .filter(Boolean)
    .join('\n\n');
}

/** What a person must know first. */
export function warningList(warnings: readonly string[]): string {
  const rows = warnings.map((warning) => `- ⚠️ ${sanitizeLine(warning, 1_000)}`);
  const [shown, rest] = [rows.slice(0, NOTICES_SHOWN_MAX).join('\n'), rows.slice(NOTICES_SHOWN_MAX)];
  if (rest.length === 0) return shown;
  return `${shown}\n\n<details><summary>⚠️ ${rest.length} more</summary>\n\n${rest.join('\n')}\n\n</details>`;
}
