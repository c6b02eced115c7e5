import { type EnvironmentPlan, type LeftOut } from '../plan/plan.ts';
import { type Files, planWith } from './plan-of.ts';

export const CI_FILE = '.github/workflows/ci.yml';

export interface Translation {
  /** Undefined when no step of a CI runs. */
  readonly plan: EnvironmentPlan | undefined;
  readonly leftOut: readonly LeftOut[];
}

export function translate(files: Files, rules?: string): Translation {
  const plan = planWith(files, {}, rules);
  return { plan: plan.workflows && plan, leftOut: plan.leftOut };
}

/** A text among the steps is a script. */
export function job(steps: readonly (string | object)[], more: object = {}): object {
  return {
    'runs-on': 'ubuntu-latest',
    steps: steps.map((step) => (typeof step === 'string' ? { run: step } : step)),
    ...more,
  };
}

export function workflow(jobs: object, more: object = {}): Files {
  return { [CI_FILE]: { on: ['push', 'pull_request'], jobs, ...more } };
}
