/** The objectives cover this time. */
const JUDGED_MS = 5 * 60_000;
/** The report is stored within one beat after the downbeat. */
const ROLLUP_BEATS_MAX = 1;
/** The drift may be one per cent of the window's length. */
const DRIFT_PART_MAX = 0.01;
/** This part of the windows must meet the limit. */
const QUANTILE = 0.95;

interface Judged {
  readonly atMs: number;
  readonly isRollupMet: boolean;
  /** Undefined if a frame at either end is missing, because then the drift is unknown. */
  readonly isDriftMet: boolean | undefined;
}

export interface ReportedWindow {
  /** From the downbeat at its end to its stored report. */
  readonly delayMs: number;
  readonly beatMs: number;
  readonly beats: number;
  readonly driftMs: number | undefined;
}

/** Whether a missing report is already too late. */
export function isOverdue(delayMs: number, beatMs: number): boolean {
  return delayMs > ROLLUP_BEATS_MAX * beatMs;
}

/** Whether the last five minutes met the service objectives. */
export class Objectives {
  #windows: Judged[] = [];

  add({ delayMs, beatMs, beats, driftMs }: ReportedWindow, nowMs: number): void {
    const isRollupMet = !isOverdue(delayMs, beatMs);
    const isDriftMet =
      driftMs === undefined ? undefined : Math.abs(driftMs) <= DRIFT_PART_MAX * beats * beatMs;
    this.#windows = [
      ...this.#windows.filter(({ atMs }) => nowMs - atMs <= JUDGED_MS),
      { atMs: nowMs, isRollupMet, isDriftMet },
    ];
  }

  /** `isReportOverdue`: a report is missing and too late, so the objective is not met. */
  met(nowMs: number, isReportOverdue = false): { rollup: boolean; drift: boolean } {
    const recent = this.#windows.filter(({ atMs }) => nowMs - atMs <= JUDGED_MS);
    const isMet = (judged: readonly boolean[]): boolean =>
      judged.filter((isKept) => !isKept).length <= (1 - QUANTILE) * judged.length;
    return {
      rollup: !isReportOverdue && isMet(recent.map(({ isRollupMet }) => isRollupMet)),
      drift: isMet(recent.flatMap(({ isDriftMet }) => isDriftMet ?? [])),
    };
  }
}
