/** Derives ratios and verdicts from what a row has measured. */
import { type Aim, type Line, type Measured } from '../row.ts';

const SIGNIFICANT_DIGITS = 3;

/** A line in the words of the page. */
export interface JudgedLine {
  readonly what: string;
  readonly figure: string;
  readonly baseline: string;
  readonly ratio: string;
  readonly aim: string;
  /** Null for a line without an aim. */
  readonly met: boolean | null;
  readonly isLevel?: true;
}

export function judge(line: Line): JudgedLine {
  const { what, figure, unit, baseline, aim } = line;
  const ratio = figure / (baseline?.figure ?? Number.NaN);
  const verdict = aim === undefined ? undefined : judgeAim(aim, line, ratio);
  return {
    what,
    figure: amount(figure, unit),
    baseline: baseline === undefined ? '' : `${baseline.what}: ${amount(baseline.figure, unit)}`,
    ratio: Number.isFinite(ratio) ? times(ratio) : '',
    aim: verdict?.words ?? '',
    met: verdict?.isMet ?? null,
    ...(line.isLevel && { isLevel: true }),
  };
}

/** The row's own faults, and each figure that it has not measured or that cannot be true. */
export function findFaults({ lines, figures, baseline, faults = [] }: Measured): string[] {
  const values = [
    ...lines.flatMap((line): [string, number][] => [
      [line.what, line.figure],
      [`the baseline of ${line.what}`, line.baseline?.figure ?? (hasRatioAim(line) ? Number.NaN : 0)],
    ]),
    ...Object.entries(figures),
    ...Object.entries(baseline),
  ];
  const missing = values.filter(([, value]) =>
    typeof value === 'string' ? /NaN|undefined/.test(value) : !Number.isFinite(value),
  );
  return [
    ...faults,
    ...(lines.length === 0 ? ['no figure at all'] : []),
    ...missing.map(([name]) => `no figure for ${name}`),
    ...lines.filter(hasNegativePart).map(({ what }) => `a negative figure for ${what}`),
  ];
}

/** The ratio of two negative times could meet an aim. */
function hasNegativePart(line: Line): boolean {
  return hasRatioAim(line) && Math.min(line.figure, line.baseline?.figure ?? 0) < 0;
}

function hasRatioAim({ aim }: Line): boolean {
  return aim !== undefined && ('ratioMax' in aim || 'ratioMin' in aim);
}

function judgeAim(aim: Aim, { figure, unit }: Line, ratio: number): { words: string; isMet: boolean } {
  if ('words' in aim) return aim;
  if ('ratioMax' in aim)
    return { words: `ratio at most ${times(aim.ratioMax)}`, isMet: ratio <= aim.ratioMax };
  if ('ratioMin' in aim)
    return { words: `ratio at least ${times(aim.ratioMin)}`, isMet: ratio >= aim.ratioMin };
  if ('min' in aim) return { words: `at least ${amount(aim.min, unit)}`, isMet: figure >= aim.min };
  return { words: aim.max === 0 ? 'none' : `at most ${amount(aim.max, unit)}`, isMet: figure <= aim.max };
}

function amount(value: number, unit?: string): string {
  const digits =
    Math.abs(value) >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: SIGNIFICANT_DIGITS };
  return [value.toLocaleString('en-US', digits), unit].filter(Boolean).join(' ');
}

function times(ratio: number): string {
  return ratio < 1 ? amount(ratio * 100, '%') : amount(ratio, '×');
}
