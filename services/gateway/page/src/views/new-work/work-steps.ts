import type { Brief, BriefSummary, Task } from '../../live/live-data.ts';

export interface WorkStep {
  readonly name: string;
  readonly state: 'done' | 'now' | 'next';
}

const TEAM_STEPS = ['issue', 'team', 'work', 'pull request', 'merge'] as const;
const STAGES = ['issue', 'planning', 'plan in review', 'building', 'verifying', 'done'] as const;
/** For a brief that has no stage. */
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
  return marked(names, task === undefined ? 1 : positionOf(kind, task, hasCodingAgent));
}

/** A brief that needs a person or is cancelled stays at the stage that it has reached. */
export function briefSteps(
  stage: BriefSummary['stage'],
  plan: Task['pull_request'],
  steps: readonly Pick<Brief['steps'][number], 'kind'>[] = [],
): WorkStep[] {
  if (stage === 'done') return marked(STAGES, STAGES.length);
  const isTried = steps.some(({ kind }) => kind === 'trial');
  const afterPlan = plan?.state !== 'merged' ? 'plan in review' : isTried ? 'verifying' : 'building';
  const isHeld = stage === 'needs_you' || stage === 'cancelled';
  const name = isHeld ? (plan ? afterPlan : 'planning') : stage.replaceAll('_', ' ');
  return marked(
    STAGES,
    STAGES.findIndex((each) => each === name),
  );
}

function marked(names: readonly string[], now: number): WorkStep[] {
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
