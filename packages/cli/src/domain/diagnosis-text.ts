import { type Finding } from './finding.ts';
import { withoutMarkup } from './plain-text.ts';

const MARKS = { ok: 'ok     ', warning: 'warning', problem: 'PROBLEM' } as const;
const ORDER = { problem: 0, warning: 1, ok: 2 } as const;

export function diagnosisText(findings: readonly Finding[]): string {
  const width = Math.max(...findings.map(({ check }) => check.length));
  return findings
    .toSorted((a, b) => ORDER[a.state] - ORDER[b.state])
    .flatMap(({ check, state, text, advice }) => [
      `${MARKS[state]}  ${check.padEnd(width)}  ${withoutMarkup(text)}`,
      ...(advice === undefined
        ? []
        : [`${' '.repeat(MARKS.ok.length)}  ${' '.repeat(width)}  → ${withoutMarkup(advice)}`]),
    ])
    .join('\n');
}
