/** What `whoosh prove --last` prints. */
import {
  CELL,
  countExpectations,
  listRows,
  PLAIN,
  shortCommit,
  type Style,
  warningList,
  worstOf,
} from '@whoosh/pull-request-text';
import { beginningOf, maskSecrets } from '@whoosh/stdx';
import { type CheckoutEvidence, type PastChange } from '@whoosh/verifier';
import { nextSteps } from './next-steps.ts';
import { jsonReport, MARKS, type Result } from './report.ts';

const REASON_CHARACTERS_MAX = 72;
const TITLE_CHARACTERS_MAX = 72;

export interface JudgedChange extends PastChange {
  readonly result: Result;
  /** A text is the error that has prevented the verification. */
  readonly found: CheckoutEvidence | string;
}

export interface History {
  readonly changes: readonly JudgedChange[];
  /** How many changes a stopped run has not finished. */
  readonly left: number;
  readonly notices: readonly string[];
}

export function historyResult({ changes, left }: History): Result {
  const { failed, unknown } = countResults(changes);
  if (failed > 0) return 'failed';
  return unknown + left > 0 ? 'unknown' : 'passed';
}

export function changeLine({ commit, result, found, title }: JudgedChange): string {
  const reason = maskedLine(findReason(found, PLAIN), REASON_CHARACTERS_MAX).padEnd(REASON_CHARACTERS_MAX);
  return `${shortCommit(commit)}  ${MARKS[result]} ${result.padEnd(7)}  ${reason}  ${maskedLine(title, TITLE_CHARACTERS_MAX)}`;
}

export function historySummary({ changes, left }: History): string {
  const counts = Object.entries(countResults(changes)).map(([result, count]) => `${count} ${result}`);
  const total = changes.length + left;
  return `${total} ${total === 1 ? 'change' : 'changes'}: ${counts.join(', ')}${left > 0 ? `, ${left} not judged` : ''}`;
}

/** Returns an empty text unless a change has not passed. */
export function historyNextStep({ changes }: History): string {
  const first = changes.find(({ result }) => result !== 'passed');
  const commit = first && shortCommit(first.commit);
  return commit
    ? `Next step: \`whoosh prove ${commit} --base ${commit}~\` shows the details of a change, and what to do about it.`
    : '';
}

export function markdownHistory(history: History): string {
  const rows = history.changes.map(
    ({ commit, result, found, title }) =>
      `| ${shortCommit(commit)} | ${MARKS[result]} ${result} | ${findReason(found, CELL)} | ${CELL.text(title)} |`,
  );
  const table = ['| Commit | Result | Reason | Title |', '|:--|:--|:--|:--|', ...rows].join('\n');
  return [table, historySummary(history), warningList(history.notices), historyNextStep(history)]
    .filter(Boolean)
    .join('\n\n');
}

export function jsonHistory(history: History, isConfined: boolean, isInJob: boolean): object {
  const { changes, left, notices } = history;
  return {
    result: historyResult(history),
    summary: { ...countResults(changes), not_judged: left },
    notices,
    changes: changes.map(({ commit, title, result, found }) => ({
      commit,
      title,
      result,
      reason: findReason(found, PLAIN),
      report:
        typeof found === 'string'
          ? null
          : jsonReport({ ...found, nextSteps: nextSteps(found, isInJob) }, result, isConfined),
    })),
  };
}

/** Quotes the first of the worst rows. When all pass, the proof says most. Otherwise another row often has its cause. */
function findReason(found: JudgedChange['found'], style: Style): string {
  if (typeof found === 'string') return style.text(found);
  const rows = listRows(found, style);
  const { state } = worstOf(...rows);
  const worst = rows.filter((each) => (state === 'success' ? each.answer === 'proof' : each.state === state));
  const row = worst.find(({ answer }) => answer !== 'proof') ?? worst[0];
  const { answer, name, lines: [line = ''] = [] } = row ?? rows[0] ?? {};
  if (found.proof === null) return `No change to prove. ${line}`;
  const count = state === 'success' && countExpectations(found.proof)[0];
  if (count) return `${count}. ${line}`;
  return answer === 'proof' || answer === 'checks' ? line : `${name}: ${line}`;
}

function countResults(changes: readonly JudgedChange[]): Record<Result, number> {
  const counts = { passed: 0, failed: 0, unknown: 0 };
  for (const { result } of changes) counts[result] += 1;
  return counts;
}

/** A secret that is cut could no longer be recognised, so it is masked first. */
function maskedLine(text: string, max: number): string {
  const line = maskSecrets(text).replaceAll(/\s+/g, ' ');
  return line.length > max ? `${beginningOf(line, max - 1)}…` : line;
}
