import { type acceptance, environments, type proof, type work } from '@whoosh/contracts';
import { type CommitNode } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type Run } from '../../tasks/environments/domain/run.ts';
import { type CheckInputs } from './check-inputs.ts';

/** Replaces the statements of a round after their inputs have changed. Later heads inherit it, until a round runs the checks again. */
export interface Renewal {
  /** The result of that round. */
  readonly resultId: string;
  /** About the submitted change. Undefined until a run has looked for it. */
  readonly proof?: proof.Proof | undefined;
  readonly notices: readonly string[];
}

/** A head of a pull request that a run checks: a person or the merge queue has pushed it, or the checks of its round are outdated. */
export interface LaterHead {
  readonly commit: string;
  /** When the monitor first saw it. */
  readonly at: Instant;
  /**
   * It only merges the base into the submitted commit, or rebases it. Then proof, review and approval still apply. The run proves this. Until its end, the
   * parents of the commit decide.
   */
  readonly isBaseMerge: boolean;
  /** The earlier heads that it only merges the base into or rebases, newest first. The run proves this too. */
  readonly mergedInto?: readonly string[];
  /** The results of a run without a model. Undefined while it runs. A run that breaks gives `could_not_run`. */
  readonly checks: readonly work.CheckResult[] | undefined;
  /** For a step of a project, from the same run. */
  readonly acceptance?: readonly acceptance.CriterionResult[] | undefined;
  readonly renewal?: Renewal | undefined;
}

export interface StoredHead extends Pick<LaterHead, 'commit' | 'at' | 'checks' | 'acceptance' | 'renewal'> {
  /** Undefined in a row of an earlier release. */
  readonly inputs?: CheckInputs | undefined;
  readonly baseBranch: string;
  readonly mergedInto: readonly string[];
  readonly runId: string | null;
  /** How many runs were started for this commit. */
  readonly runs: number;
}

/** A run that breaks or is lost is repeated once. */
export const HEAD_RUNS_MAX = 2;
/** The monitor reads this many commits of a push. With more, a run starts in any case. */
export const PUSHED_COMMITS_MAX = 20;

/** Whether the commits only continue the submitted one. Then they bring no checks from the base. */
export function isPlainPush(pushed: readonly CommitNode[], submitted: string): boolean {
  return (
    pushed.every(({ parents }) => parents.length === 1) &&
    pushed.some(({ parents }) => parents[0] === submitted)
  );
}

/**
 * What `mergedInto` will be if the commit is a merge of the base without any other change.
 *
 * @param updated the head that the merge queue has asked Gitea to update. No parent shows a rebase of it
 */
export function guessMergedInto(
  head: CommitNode | undefined,
  before: StoredHead | undefined,
  updated?: string,
): string[] {
  const first = head?.parents.length === 2 ? head.parents[0] : updated;
  return first === undefined ? [] : [first, ...(before?.commit === first ? before.mergedInto : [])];
}

/** The heads of which a new one can be a rebase, newest first. */
export function listEarlierHeads(
  { commit, mergedInto }: StoredHead,
  submitted: string,
  before?: StoredHead,
): string[] {
  const all = new Set([...mergedInto, ...(before ? [before.commit, ...before.mergedInto] : []), submitted]);
  return [...all].filter((each) => each !== commit).slice(0, environments.BASE_MERGES_MAX);
}

/** What an ended or lost run means. Undefined: the run is repeated. */
export function judgeRun(
  { commit, runs }: Pick<StoredHead, 'commit' | 'runs'>,
  run: Pick<Run, 'reason' | 'report'> | undefined,
): Pick<StoredHead, 'checks' | 'acceptance' | 'mergedInto'> | undefined {
  const report = run?.report;
  if (isAbout(report, commit))
    return { checks: report.checks, acceptance: report.acceptance, mergedInto: report.merged_into ?? [] };
  if (runs < HEAD_RUNS_MAX) return undefined;
  const reason = report ? 'The agent host is too old to check this commit.' : run?.reason;
  const note = reason ?? 'The run was lost.';
  const check = {
    name: 'checks',
    status: 'could_not_run',
    cause: 'run_failed',
    exit_code: null,
    output: note,
    note,
  } as const;
  return { checks: [check], mergedInto: [] };
}

/**
 * Completes a renewal after its run. Tests that the round has found weakened stay so.
 *
 * @param earlier the proof of the round
 * @param isSameChange false after the push of a person. The proof of that head says nothing about the submitted change
 */
export function endRenewal(
  renewal: Renewal,
  report: Pick<environments.RunReport, 'proof' | 'notices'> | undefined,
  earlier: proof.Proof | undefined,
  isSameChange: boolean,
): Renewal {
  const ended = { ...renewal, notices: report?.notices ?? [] };
  if (earlier === undefined) return ended;
  const {
    finding: _finding,
    cause: _cause,
    note: _note,
    is_removal: _isRemoval,
    coverage,
    ...kept
  } = earlier;
  const note = 'The base or its environment has changed, and no run has found the proof again.';
  const withdrawn: proof.Proof = {
    ...kept,
    ...(coverage && { coverage }),
    verdict: 'unknown',
    tests: [],
    note,
  };
  const found = (isSameChange ? report?.proof : undefined) ?? renewal.proof ?? withdrawn;
  // No consent covers what only this run has found.
  if (earlier.weakened_files !== undefined && found.weakened.length > earlier.weakened.length)
    return { ...ended, proof: { ...kept, ...found, weakened_files: [] } };
  const weakened = earlier.weakened.length > 0 ? earlier.weakened : found.weakened;
  return { ...ended, proof: { ...kept, ...found, weakened } };
}

/** A host or monitor of an earlier version takes the run for a setup run of the default branch. */
function isAbout(
  report: environments.RunReport | null | undefined,
  commit: string,
): report is environments.RunReport {
  return report?.commit === commit && report.merged_into !== undefined;
}
