/** The pure part of the verifier: no I/O and no clock. */
export { unmet } from './checks/acceptance/domain/results.ts';
export { Outcome } from './checks/domain/outcome.ts';
export { describeStep, findBlockingStep } from './checks/domain/preparation.ts';
export { isStaticCheck } from './checks/domain/static-checks.ts';
export { judgeAlone } from './checks/domain/judge-alone.ts';
export { endOfOutput } from './environment/domain/end-of-output.ts';
export { type Variables } from './environment/domain/variables.ts';
export { type Author, type Commit, commitObject, type NewCommit } from './git/domain/commit-object.ts';
export {
  type DiffPart,
  type Entry,
  type FileChange,
  GONE,
  isFile,
  isGitLink,
  isSame,
  parseDiff,
  splitDiff,
} from './git/domain/diff.ts';
export { type Conflict, type MergedTree } from './git/domain/merge-output.ts';
export { encodePaths } from './git/domain/path-bytes.ts';
export { type Change } from './proof/domain/change/change.ts';
export { findWeakeningFiles } from './proof/domain/change/weakening-files.ts';
export { type Claim, kindOf } from './proof/domain/kind.ts';
export { storedName } from './reproduction/domain/failures.ts';
export { type SetupVerdict } from './setup/domain/judge-setup.ts';
export { hasNoCode } from './environment/domain/new-project.ts';
export { type CommitPictures } from './preview/domain/shots.ts';
