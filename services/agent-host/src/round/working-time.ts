import { AwakeTime } from '@whoosh/lifecycle';

const REPORT_INTERVAL_MS = 60_000;

/** Stores how long this process has worked, in ms. Returns the time of all that count in the same limit. */
export type ReportWork = (ownMs: number) => Promise<number>;

/**
 * How long agents have worked on an attempt of a task. The orchestrator keeps it, because the next round can run on another machine. While
 * the orchestrator is unavailable, this process counts alone.
 */
export class WorkingTime {
  readonly #report: ReportWork;
  /** The working time of other rounds, and of earlier processes of this one. */
  #othersMs: number;
  #ownMs = 0;
  #waitedMs = 0;

  private constructor(report: ReportWork, othersMs: number) {
    this.#report = report;
    this.#othersMs = othersMs;
  }

  static async open(report: ReportWork): Promise<WorkingTime> {
    return new WorkingTime(report, await report(0));
  }

  get ms(): number {
    return this.#othersMs + this.#ownMs;
  }

  get ownMs(): number {
    return this.#ownMs;
  }

  /** The time within the turns of this process that was no work. */
  get waitedMs(): number {
    return this.#waitedMs;
  }

  /**
   * Adds the duration of `work`. Reports it each minute, because the host can be killed.
   *
   * @param waitedMs the part of this duration that is no work
   */
  async measure<Result>(work: () => Promise<Result>, waitedMs: () => number = () => 0): Promise<Result> {
    using awake = new AwakeTime();
    const beforeMs = this.#ownMs;
    const report = () => {
      const ownMs = Math.round(beforeMs + Math.max(0, awake.ms - waitedMs()));
      this.#ownMs = ownMs;
      // The next report contains the same time.
      this.#report(ownMs).then(
        (totalMs) => void (this.#othersMs = Math.max(this.#othersMs, totalMs - ownMs)),
        () => undefined,
      );
    };
    const timer = setInterval(report, REPORT_INTERVAL_MS);
    try {
      return await work();
    } finally {
      clearInterval(timer);
      this.#waitedMs += waitedMs();
      report();
    }
  }
}
