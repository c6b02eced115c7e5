/** Decides whether the system has worked during the whole soak. A system that has stopped working is flat too. */

/** What happened between two samples. */
export interface Activity {
  readonly merged: number;
  /** `agents_reporting` of each new BarReport. */
  readonly reports: readonly number[];
}

/** Each has six minutes of an hour. A task needs less than one. */
const PARTS_MAX = 10;
/** A shorter part can be without a merge although all works. */
const PART_SAMPLES_MIN = 20;
/** On a busy machine, some claims are late. */
const REPORTING_SHARE_MIN = 0.9;

/** Each tenth of the run needs a merged pull request, and BarReports that count almost all agents on average. A short run has fewer parts. */
export function judgeActivity(activities: readonly Activity[], agents: number): string[] {
  const parts = Math.min(PARTS_MAX, Math.max(1, Math.floor(activities.length / PART_SAMPLES_MIN)));
  return Array.from({ length: parts }, (_, at) => {
    const part = activities.filter(
      (_activity, index) => Math.floor((index * parts) / activities.length) === at,
    );
    const name = `part ${at + 1} of ${parts}`;
    const reporting = meanReporting(part);
    return [
      ...(part.some(({ merged }) => merged > 0) ? [] : [`no pull request was merged in ${name}`]),
      ...(reporting >= agents * REPORTING_SHARE_MIN
        ? []
        : [`${reporting} of ${agents} agents reported in ${name}`]),
    ];
  }).flat();
}

/** Zero without a report. */
export function meanReporting(activities: readonly Activity[]): number {
  const reports = activities.flatMap((activity) => activity.reports);
  return Math.round(reports.reduce((sum, agents) => sum + agents, 0) / Math.max(1, reports.length));
}
