/** The rules of one run of upkeep: `checking → announcing → starting → working → ended`. A run leaves out the steps that it does not need. */
import { upkeep } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { stateReason } from '../../tasks/domain/task-state.ts';
import { isFinal, type Task } from '../../tasks/domain/task.ts';

export interface FailedJob {
  readonly name: string;
  readonly url: string;
}

export interface RunFacts {
  /** The tip of the default branch that it checks, and what fails there in CI. */
  readonly commit?: string;
  readonly jobs?: readonly FailedJob[];
  readonly finding?: upkeep.Breakage;
  /** It only tells people that its source is paused. */
  readonly isPauseNotice?: true;
  readonly issue?: number;
  readonly taskId?: string;
  readonly attempt?: number;
  readonly pullRequest?: number | undefined;
  /** Why it has failed, in plain text. */
  readonly reason?: string | undefined;
}

export interface Run {
  /** Also that of the run without a coding agent that checks its commit. */
  readonly id: string;
  readonly source: string;
  readonly cause: string;
  readonly step: 'checking' | 'announcing' | 'starting' | 'working' | 'ended';
  readonly result: upkeep.RunResult | null;
  readonly facts: RunFacts;
  /** Its failure has an issue and is not repaired. Whatever people do with this issue, the failure gets no second one. */
  readonly isStanding: boolean;
  readonly createdAt: Instant;
  readonly endedAt: Instant | null;
}

export type RunChange = Partial<Pick<Run, 'step' | 'result' | 'facts' | 'isStanding'>>;

export function ended(result: upkeep.RunResult, facts: RunFacts = {}): RunChange {
  return { step: 'ended', result, facts };
}

/** Undefined while the task can still lead to a merge. */
export function endOfTask(task: Task, runId: string): RunChange | undefined {
  const { work } = task;
  if (work?.request?.upkeep?.run_id !== runId) return ended('stopped');
  const facts = { attempt: task.attempt, pullRequest: work.pullRequest?.number };
  const state = work.pullRequest?.state;
  if (state === 'merged' || state === 'closed') return ended(state, facts);
  const reason = stateReason(task);
  const hasFailed = ['round_failed', 'round_lost', 'team_failed', 'no_change'].includes(reason);
  if (hasFailed && state === undefined) return ended('failed', facts);
  // Its pull request stays open, and so counts.
  if (!isFinal(task.status) || (state !== undefined && task.issueState === 'open')) return undefined;
  return ended(task.status === 'completed' ? 'no_change' : 'stopped', facts);
}

const FAILURES: ReadonlySet<Run['result']> = new Set(['failed', 'closed'] as const);
/** They say nothing about whether the source works. */
const NEUTRAL: ReadonlySet<Run['result']> = new Set(['known', 'repaired', 'stopped', 'outdated'] as const);

/** Returns the last of the failures in a row that pause a source. */
export function findPausingFailure(runs: readonly Run[], resumedAt: Instant | null): Run | undefined {
  const last = runs
    .filter(({ endedAt }) => endedAt !== null && endedAt > (resumedAt ?? 0))
    .filter(({ result, facts }) => !NEUTRAL.has(result) && facts.isPauseNotice !== true)
    .toSorted((a, b) => (b.endedAt ?? 0) - (a.endedAt ?? 0))
    .slice(0, upkeep.FAILURES_UNTIL_PAUSE);
  const failures = last.filter(({ result }) => FAILURES.has(result));
  return failures.length === upkeep.FAILURES_UNTIL_PAUSE ? failures[0] : undefined;
}
