/** What the acceptance tests of a project say about the head of a step, and which of them hold it back. */
import { type acceptance, type project } from '@whoosh/contracts';
import { names, type Style, type Verdict } from '@whoosh/pull-request-text';
import { type StepCriteria } from './evidence.ts';
import { hold, type Hold } from './hold.ts';

/** What the acceptance tests of the plan demand of one step. */
export interface Demands {
  readonly order: acceptance.AcceptanceOrder;
  /** All of the plan. */
  readonly criteria: readonly project.Criterion[];
  /** Those that the step serves. */
  readonly own: readonly string[];
}

/**
 * The required criteria that the head does not meet, and that were not required of it before. They count only when the head has all commits
 * of its base. Otherwise it can lack the very step that makes them pass.
 */
export function newlyUnmet(
  required: readonly string[],
  known: readonly string[],
  results: StepCriteria['results'],
): string[] {
  if (typeof results === 'string') return [];
  return required.filter((id) => !known.includes(id) && statusOf(results, id) !== 'passed');
}

/** The results that the agent can repair. */
export function failedRequired({ required, results }: StepCriteria): acceptance.CriterionResult[] {
  if (typeof results === 'string') return [];
  return results.filter(({ criterion, status }) => status === 'failed' && required.includes(criterion));
}

/** Why the pull request stays a draft. */
export function criteriaReasons(step: StepCriteria | undefined, style: Style): Hold[] {
  if (step === undefined) return [];
  const { failed, broken, unknown } = groupsOf(step);
  const about = (cause: Hold['cause'], ids: readonly string[], one: string, many: string): Hold[] =>
    ids.length === 0
      ? []
      : hold(
          cause,
          (ids.length === 1 ? one : many).replace('%', () => names(ids, style)),
        );
  return [
    ...about('criteria_failed', failed, 'its criterion % fails', 'its criteria % fail'),
    ...about(
      'criteria_failed',
      broken,
      'the criterion % passed before and fails now',
      'the criteria % passed before and fail now',
    ),
    ...about('criteria_unknown', unknown, 'the criterion % is not tested', 'the criteria % are not tested'),
    ...(step.planFiles.length === 0
      ? []
      : hold('plan_changed', `it changes a plan, which no step may do: ${names(step.planFiles, style)}`)),
  ];
}

/** Returns undefined when the plan has no tests. */
export function criteriaVerdict(step: StepCriteria | undefined, style: Style): Verdict | undefined {
  if (step === undefined || step.count === 0) return undefined;
  const { count, own, required, results, planFiles } = step;
  const line = (label: string, ids: readonly string[]): string[] =>
    ids.length === 0 ? [] : [`${style.strong(label)} ${names(ids, style)}`];
  const changed = line('Changes the plan:', planFiles);
  if (results === 'running')
    return {
      state: changed.length > 0 ? 'failure' : 'pending',
      lines: ['No results for this commit yet', ...changed],
    };
  const { failed, broken, unknown } = groupsOf(step);
  const state = [...failed, ...broken, ...unknown, ...planFiles].length > 0 ? 'failure' : 'success';
  if (results === 'missing') {
    const lines = [
      `${style.strong('Unknown:')} the acceptance tests have not run on this commit`,
      ...changed,
    ];
    return { state: state === 'success' ? 'pending' : state, lines };
  }
  const passes = (id: string): boolean => statusOf(results, id) === 'passed';
  const passed = results.filter(({ status }) => status === 'passed').length;
  return {
    state,
    lines: [
      style.strong(`${passed} of ${count} criteria pass`),
      ...(required.length === 0 && passed < count ? ['None must pass in this step'] : []),
      ...changed,
      ...line('Of this step, failed:', failed),
      ...line('Passed before, and failed now:', broken),
      ...line('Not tested:', unknown),
      ...line('Of this step, passed:', own.filter(passes)),
      ...line(
        'Of this step, open until other steps are in this branch:',
        own.filter((id) => !passes(id) && !required.includes(id)),
      ),
    ],
  };
}

function groupsOf(step: StepCriteria): Record<'failed' | 'broken' | 'unknown', readonly string[]> {
  const { own, required, results } = step;
  const failing = failedRequired(step).map(({ criterion }) => criterion);
  const isUnknown = (id: string): boolean =>
    results === 'missing' ||
    (results !== 'running' && (statusOf(results, id) ?? 'could_not_run') === 'could_not_run');
  return {
    failed: failing.filter((id) => own.includes(id)),
    broken: failing.filter((id) => !own.includes(id)),
    unknown: required.filter(isUnknown),
  };
}

function statusOf(results: readonly acceptance.CriterionResult[], id: string) {
  return results.find(({ criterion }) => criterion === id)?.status;
}
