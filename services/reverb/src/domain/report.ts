import { backbeat, claimedWork } from '@whoosh/contracts';
import { INVALID_REASONS, type InvalidReason } from './entry.ts';
import { type RollUp } from './roll-up.ts';
import { type WorkSums } from './window-work.ts';

/** The contract allows 500. The rest is for the number of agents that are not named. */
const NAMING_CHARACTERS_MAX = 480;

export type InvalidCounts = Readonly<Partial<Record<InvalidReason, number>>>;

export interface ReportInput {
  readonly marker: backbeat.WindowClose;
  readonly rollUp: RollUp;
  readonly late: number;
  readonly invalid: InvalidCounts;
  readonly silent: number;
  readonly rotationsUnmet: number;
  readonly rotationsRefused: number;
}

/** Creates the BarReport of a window. The same input gives the same bytes. */
export function assembleReport(input: ReportInput): backbeat.BarReport {
  const { marker, rollUp } = input;
  return {
    type: 'backbeat.barreport.v1',
    window_id: marker.window_id,
    from_beat: marker.from_beat,
    to_beat: marker.to_beat,
    agents_reporting: rollUp.agents.size,
    on_time_reviews: rollUp.onTimeReviews,
    help_promises_fulfilled: rollUp.helpKept,
    secret_rotations_ok: input.rotationsUnmet === 0,
    tempo_drift_ms: marker.tempo_drift_ms,
    issues: issuesOf(input).slice(0, backbeat.REPORT_ISSUES_MAX),
  };
}

function issuesOf({
  marker,
  rollUp,
  late,
  invalid,
  silent,
  rotationsUnmet,
  rotationsRefused,
}: ReportInput): backbeat.ReportIssue[] {
  const candidates: backbeat.ReportIssue[] = [
    issue(
      'error',
      'stream_outage',
      marker.stream_outage === true ? 1 : 0,
      'the claims stream was unavailable when the window ended',
    ),
    issue('error', 'rotations_unmet', rotationsUnmet, 'required rotations that were not done'),
    issue('warning', 'invalid_rotations', rotationsRefused, 'invalid rotations'),
    issue(
      'warning',
      'missed_windows',
      marker.missed_windows,
      'windows before this one without a frame or a claim',
    ),
    issue(
      'warning',
      'missed_beats',
      marker.missed_beats,
      'beats of the window, or the next downbeat, without a live frame',
    ),
    issue('warning', 'broken_promises', rollUp.broken, 'promises that were not kept in time'),
    ...workIssues(rollUp.work),
    issue('warning', 'late_claims', late, 'claims stored after their window was closed'),
    issue('info', 'silent_agents', silent, 'agents of the window before that did not report'),
    ...INVALID_REASONS.map((reason) =>
      issue(
        'warning',
        `invalid_claims_${reason}`,
        (invalid[reason] ?? 0) + (reason === 'ahead' ? rollUp.ahead : 0),
        REASON_TEXTS[reason],
      ),
    ),
  ];
  return candidates.filter(({ count }) => count > 0);
}

/** Every agent can read a report. So these issues name agents, but no task, file or repository. */
function workIssues({ late, quiet, overlapping, sharedFiles, uncompared }: WorkSums): backbeat.ReportIssue[] {
  const files = sharedFiles === 1 ? '1 file' : `${sharedFiles} files`;
  const minutes = claimedWork.QUIET_AFTER_SECONDS / 60;
  return [
    agentsIssue(
      'overlapping_work',
      overlapping,
      `agents that change the same files as another one (${files})`,
    ),
    agentsIssue('late_agents', late, 'agents that still work after their promised beat'),
    agentsIssue('quiet_agents', quiet, `agents that are quiet for ${minutes} min or more`),
    issue(
      'info',
      'files_not_compared',
      uncompared,
      'agents whose files were beyond the limit of all open windows',
    ),
  ];
}

function agentsIssue(category: string, agents: readonly string[], text: string): backbeat.ReportIssue {
  let description = `${text}:`;
  for (const [index, agent] of agents.entries()) {
    const longer = `${description}${index === 0 ? '' : ','} ${agent}`;
    if (longer.length > NAMING_CHARACTERS_MAX) {
      description += ` and ${agents.length - index} more`;
      break;
    }
    description = longer;
  }
  return issue('warning', category, agents.length, description);
}

const REASON_TEXTS: Readonly<Record<InvalidReason, string>> = {
  malformed: 'claims that are not JSON',
  schema: 'claims that break their contract',
  foreign_agent: "claims on another agent's subject",
  unsigned: 'claims without a signature',
  signature: "claims whose signature is not the agent's",
  ahead: 'claims more than one beat ahead of the grid',
  flood: 'claims beyond the limit per agent and beat, or beyond the limit of all open windows',
};

function issue(
  severity: backbeat.ReportIssue['severity'],
  category: string,
  count: number,
  description: string,
): backbeat.ReportIssue {
  return { severity, category, count, description };
}
