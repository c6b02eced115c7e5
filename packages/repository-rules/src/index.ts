export {
  type Candidates,
  digestOfPlans,
  extraChecks,
  planCandidates,
  WORKFLOW_FOLDERS,
} from './choice/candidates.ts';
export * from './choice/choose.ts';
export * from './choice/describe.ts';
export { proposedRulesFile } from './file/proposed-rules-file.ts';
export { misnamedRulesFiles, RULES_FILE } from './file/misnamed-files.ts';
export { readRulesFile, rulesFileNotices } from './file/read-rules-file.ts';
export { BranchPrefix, type RulesFile } from './file/rules-file.ts';
export { concerns, outsideOfPaths, unmatchedPathNotices } from './check-paths.ts';
export { REFERENCE, type Reference, referencedPaths } from './recognise/references.ts';
export { isWithin } from './recognise/repository-folder.ts';
export { findUncovered } from './find-uncovered.ts';
export * from './plan.ts';
export { isImageListEntry, isListedImage } from './image-list.ts';
export { planEnvironment } from './plan-environment.ts';
export { scheduleDoubts } from './upkeep/schedule-doubts.ts';
export { localTime, nextRun } from './upkeep/schedule.ts';
export { type Schedule, UpkeepRules, watchingSources } from './upkeep/upkeep-rules.ts';

export { LEFT_OUT_REASONS } from './left-out.ts';
export { neededFiles } from './workflows/repository-files.ts';
