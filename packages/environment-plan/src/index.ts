export {
  type Candidates,
  digestOfPlans,
  extraChecks,
  planCandidates,
  WORKFLOW_FOLDERS,
} from './choice/candidates.ts';
export * from './choice/choose.ts';
export * from './choice/describe.ts';
export { proposedRulesFile } from './proposal/proposed-rules-file.ts';
export { concerns, outsideOfPaths, unmatchedPathNotices } from './scope/check-paths.ts';
export { REFERENCE, type Reference, referencedPaths } from './facts/manifests/references.ts';
export { isWithin } from './repository/repository-folder.ts';
export { findUncovered } from './scope/find-uncovered.ts';
export * from './plan/plan.ts';
export { planEnvironment } from './merge/plan-environment.ts';
export { LEFT_OUT_REASONS } from './plan/left-out.ts';
export { neededFiles } from './needed-files.ts';
export { planRepository } from './plan-repository.ts';
export { MANIFESTS_ONLY, nextRepairs } from './repair/next-repairs.ts';
export { failedLine, tracedRun } from './merge/steps.ts';
