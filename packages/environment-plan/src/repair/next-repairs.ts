import { type EnvironmentPlan, type Repair, type StepFailure } from '../plan/plan.ts';

/** Keeps the steps of a repository for which an earlier release has chosen the detected ones. */
export const MANIFESTS_ONLY: Repair = {
  id: 'manifests_only',
  kind: 'manifests_only',
  from: 'the steps of CI',
  to: 'the detected steps',
  file: '',
};

/** Returns the next candidates for a derived step that has failed, best first. */
export function nextRepairs(plan: EnvironmentPlan, { stage }: StepFailure): readonly Repair[] {
  const isDeclared = (stage === 'install' || stage === 'setup') && plan[stage]?.isGuessed === false;
  return plan.workflows === undefined || isDeclared ? [] : [MANIFESTS_ONLY];
}
