export { FILE_NAMES, isPlanFile, type PlanFile, planFiles, PLANS_FOLDER } from './files.ts';
export { digestOfTests, readGateTests, TEST_FILES_MAX, TESTS_FOLDER, writeGateTests } from './gate-tests.ts';
export { type DocumentKind, type Documents, type Plan, type Problem, type Step } from './plan.ts';
export { readPlan } from './read-plan.ts';
export { findForbiddenEdits } from './environment-edits.ts';
export { layersOf } from './steps.ts';
export { readManifest } from './manifest.ts';
export { readSteps } from './steps.ts';
export { describeTriedTests, readTriedTests, type TriedTests, withTriedTests } from './tried-tests.ts';
