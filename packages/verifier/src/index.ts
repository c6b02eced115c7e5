export { Cache, type CacheEntry } from './cache/cache.ts';
export { sizeMib } from './cache/size-mib.ts';
export { runGuards } from './checks/acceptance/run-guards.ts';
export { createChecks } from './checks/checks.ts';
export { RunSlots } from './checks/run-slots.ts';
export { type ResultStore } from './checks/stored-results.ts';
export { type CheckRun, type Checks, type CommitRun } from './checks/types.ts';
export { listUncovered } from './checks/uncovered-code.ts';
export { choosePlan, type PlanChoices, recallPlan } from './choice/choose-plan.ts';
export { createEnvironment } from './environment/environment.ts';
export { buildInstall } from './environment/install/build-install.ts';
export { machineSandbox, SandboxSettings } from './environment/machine-sandbox.ts';
export { toolEnvironment } from './environment/machine.ts';
export { findProgram, runProgram, shellWord } from './environment/programs.ts';
export {
  bareRules,
  type CommitRules,
  planOfChange,
  readCommitRules,
  rulesWithFile,
} from './environment/read-plan.ts';
export { runCommand } from './environment/run-command.ts';
export { endsPreparation, showCommand } from './environment/shown-command.ts';
export {
  type CheckoutSource,
  type Environment,
  type EnvironmentOptions,
  type Step,
  type TrustedInstall,
  type TrustedInstalls,
  type Workspace,
} from './environment/types.ts';
export { describeProof, runProof, unrunTests } from './find-proof.ts';
export { UserCheckout } from './local/user-checkout.ts';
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
export { InvalidInput, VerifierError } from './verifier-error.ts';
export { findBrokenTests, openVerifier, verifyChange } from './verify.ts';
export { planUntested } from './untested/domain/parts.ts';
export { findUntested } from './untested/find-untested.ts';
export { examineSetup, unreviewedOptions, verifySetup } from './setup/verify-setup.ts';
