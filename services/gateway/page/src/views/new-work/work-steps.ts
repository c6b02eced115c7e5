import type { Task } from '../../live/live-data.ts';

export interface WorkStep {
  readonly name: string;
  readonly state: 'done' | 'now' | 'next';
}

const TEAM_STEPS = ['issue', 'team', 'work', 'pull request', 'merge'] as const;
const COUNCIL_STEPS = ['issue', 'council', 'plan', 'merge'] as const;

type Progress = Pick<Task, 'status' | 'pull_request' | 'stuck'>;

/**
 * The way from the issue to the merge.
 *
 * @param task undefined until the monitor has read the new issue
 * @param hasCodingAgent without one, the plan of a council gets no pull request
 */
export function workSteps(
  kind: 'work' | 'brief',
  task: Progress | undefined,
  hasCodingAgent = true,
): WorkStep[] {
  const names: readonly string[] = kind === 'work' ? TEAM_STEPS : COUNCIL_STEPS;
  const now = task === undefined ? 1 : positionOf(kind, task, hasCodingAgent);
  return names.map((name, index) => ({
    name,
    state: index < now ? 'done' : index === now ? 'now' : 'next',
  }));
}

function positionOf(
  kind: 'work' | 'brief',
  { status, pull_request: pull, stuck }: Progress,
  hasCodingAgent: boolean,
): number {
  if (stuck && kind === 'brief') return COUNCIL_STEPS.indexOf('merge');
  switch (status) {
    case 'assigned':
    case 'in_progress':
      return 2;
    case 'in_review':
      return pull && (pull.state !== 'draft' || pull.draft_reason !== undefined) ? 4 : 3;
    case 'completed':
      // A council has ended before its plan is merged, and before the pull request with the plan is open.
      return kind === 'brief' && (pull ? pull.state === 'open' : hasCodingAgent)
        ? COUNCIL_STEPS.indexOf('merge')
        : TEAM_STEPS.length;
    default:
      return 1;
  }
}
