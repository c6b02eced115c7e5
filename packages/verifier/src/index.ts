export { runGuards } from './checks/acceptance/run-guards.ts';
export { createChecks } from './checks/checks.ts';
export { RunSlots } from './checks/run-slots.ts';
export { type ResultStore } from './checks/stored-results.ts';
export { type CheckRun, type Checks, type CommitRun } from './checks/types.ts';
export { listUncovered } from './checks/uncovered-code.ts';
export { choosePlan, type PlanChoices, recallPlan } from './choice/choose-plan.ts';
export { describeProof, runProof, unrunTests } from './find-proof.ts';
export {
  type CheckoutEvidence,
  type CheckoutOptions,
  proposeForCheckout,
  type Subject,
  verifyCheckout,
} from './local/verify-checkout.ts';
export { takePictures } from './preview/take-pictures.ts';
export { type Findings, withoutRuns } from './proof/prove.ts';
export { type Commits, readChange } from './proof/read-change.ts';
export { type OnPassed, startEarly } from './proof/start-early.ts';
export { findBreakage } from './reproduction/find-breakage.ts';
export { reproduce } from './reproduction/reproduce.ts';
export { findBrokenTests, openVerifier, verifyChange } from './verify.ts';
export { planUntested } from './untested/domain/parts.ts';
export { findUntested } from './untested/find-untested.ts';
export { examineSetup, unreviewedOptions, verifySetup } from './setup/verify-setup.ts';
