import { type acceptance, environments, type work } from '@whoosh/contracts';
import { type CommitNode } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type Run } from '../../tasks/environments/domain/run.ts';

/** A head of a pull request that no agent has submitted: a person or the merge queue has pushed it. */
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
}

export interface StoredHead extends Pick<LaterHead, 'commit' | 'at' | 'checks' | 'acceptance'> {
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
  const check = { name: 'checks', status: 'could_not_run', exit_code: null, output: note, note } as const;
  return { checks: [check], mergedInto: [] };
}

/** A host or monitor of an earlier version takes the run for a trial of the default branch. */
function isAbout(
  report: environments.RunReport | null | undefined,
  commit: string,
): report is environments.RunReport {
  return report?.commit === commit && report.merged_into !== undefined;
}
