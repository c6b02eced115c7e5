import { type TaskRequest, type TaskView } from '../tasks.ts';
import { type WorkKind } from '../work-kinds.ts';

const ID = '01900000-0000-7000-8000-000000000001';
const COMMIT = 'a'.repeat(40);
const LABEL = { gesture: 'label', by: 'dev' } as const;
const MENTION = { gesture: 'mention', by: 'dev' } as const;
const ON_PULL = { ...MENTION, pull: { head_commit: COMMIT, is_trusted: true } };
const upkeep = (source: string, more?: Partial<TaskRequest['upkeep']>) => ({
  by: null,
  upkeep: { source, run_id: ID, order: '', ...more },
});

interface Example extends Partial<Pick<TaskView, 'kind' | 'step'>> {
  readonly request?: TaskRequest;
}

/** The fields that the monitor stores for each kind of work. */
export const WORK_EXAMPLES: Readonly<Record<WorkKind, Example>> = {
  change: { request: { ...LABEL, goal: 'change' } },
  fix: { request: { ...ON_PULL, goal: 'fix' } },
  suggestion: { request: { ...ON_PULL, goal: 'suggestion' } },
  review: { request: { ...ON_PULL, goal: 'review' } },
  answer: { request: { ...MENTION, goal: 'answer' } },
  plan: { request: { ...LABEL, goal: 'answer', asks_for: 'plan' } },
  reproduction: { request: { ...MENTION, goal: 'answer', asks_for: 'reproduction' } },
  trial: {
    request: { ...LABEL, goal: 'answer' },
    step: { brief_id: ID, brief_attempt: 1, step: 1, kind: 'trial' },
  },
  brief: { kind: 'brief' },
  setup: { request: { ...LABEL, goal: 'change', is_setup: true } },
  branch_repair: { request: { ...MENTION, goal: 'change', ...upkeep('red-branch') } },
  update_repair: {
    request: {
      ...MENTION,
      goal: 'change',
      ...upkeep('failed-updates', { update: { number: 3, commit: COMMIT, notes: '' } }),
    },
  },
  first_review: {
    request: {
      ...ON_PULL,
      goal: 'review',
      ...upkeep('first-review', { review: { table: '', earlier: [] } }),
    },
  },
  schedule: { request: { ...MENTION, goal: 'change', ...upkeep('weekly') } },
};

/** The part of an example that the view of its task shows. */
export function viewFields(
  work: WorkKind,
): Pick<TaskView, 'kind' | 'step' | 'goal' | 'asks_for' | 'is_setup' | 'upkeep_source'> {
  const { kind = 'work', step, request } = WORK_EXAMPLES[work];
  return {
    kind,
    step,
    goal: request?.goal,
    asks_for: request?.asks_for,
    is_setup: request?.is_setup,
    upkeep_source: request?.upkeep?.source,
  };
}
