/**
 * The rules of the queue: `admitted → waiting → checking ⇄ updating`, then `merging → merged`. Each state can end in `removed`. A state is
 * stored before its action, and each step begins with a new look, so a crash at any point repeats nothing that has taken effect.
 */
import { mergeQueue, type work } from '@whoosh/contracts';
import { type Check, type MergeOutcome, type PullRequest } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { codeSpan, sanitizeLine } from '../../../base/domain/sanitize.ts';
import { someOf } from '../../domain/inline-text.ts';
import { type CiState } from '../../domain/pull-request-state.ts';
import { type Admission, type Entry, hasTurn, headOf, type Refusal } from './entry.ts';

const HOUR_MS = 3_600_000;
/** An admission waits this long for its pull request to become ready. */
export const READY_WAIT_MS = 24 * HOUR_MS;
/** The checks and CI have limits of their own. This one ends the wait for one commit whatever they are. */
export const CHECKING_MS_MAX = 6 * HOUR_MS;
/** The base is merged in this often, when it moves again and again. */
export const UPDATES_MAX = 5;
/** A busy forge gets both this many tries and this much time. */
export const BUSY_LIMIT = { tries: 5, ms: 120_000 } as const;
const TEXT_CHARACTERS_MAX = 300;

export interface Facts {
  readonly pull: Pick<PullRequest, 'baseBranch' | 'headCommit'>;
  readonly admission: Admission | Refusal;
  /** The newest feedback for the agent. */
  readonly feedback: Pick<work.Feedback, 'number' | 'kind'> | undefined;
  /** Why the pull request is not ready. The text can follow the word "because". */
  readonly notReady: string | undefined;
  /** The checks of the repository on the head. Undefined while they run. */
  readonly checks: readonly work.CheckResult[] | undefined;
  /** The earlier heads that the head only merges the base into. It is proven when `checks` is defined. */
  readonly mergedInto: readonly string[];
  readonly ci: CiState;
  /** The checks of CI on the admitted commit, when the head is a merge into it. */
  readonly admittedCi: readonly Pick<Check, 'name' | 'event'>[];
  /** How long CI may take until its first report. */
  readonly ciStartMs: number;
  /** The entries of its base branch that have a position. */
  readonly line: readonly Pick<Entry, 'taskId'>[];
  /** An entry with an earlier admission is ready, and gets its position with its next step. */
  readonly hasEarlierAdmission?: boolean;
  /** Undefined unless the entry has the turn. */
  readonly base: { readonly commit: string; readonly isInHead: boolean } | undefined;
  readonly now: Instant;
}

export interface Step {
  readonly entry: Entry;
  readonly action?: 'update' | 'merge';
  /** What the agent gets to repair. */
  readonly repair?: 'checks' | 'conflict';
}

const FEEDBACK_REASONS: Partial<Record<work.Feedback['kind'], string>> = {
  checks: 'a check or CI fails. The agent repairs it',
  conflict: 'it has conflicts with its base. The agent resolves them',
};
const NO_REPORT_YET = 'CI has reported on its base, but not on its newest commit';
const PUSHED = 'its branch has a commit that was not approved';

export function stepEntry(before: Entry, facts: Facts): Step {
  const { pull, admission, feedback, notReady, line, now } = facts;
  const remove = (reason: string): Step => ({ entry: removed(before, reason, now) });
  if (pull.baseBranch !== before.baseBranch) return remove('its base branch was changed');
  if (feedback !== undefined && feedback.number > before.feedback)
    return remove(FEEDBACK_REASONS[feedback.kind] ?? 'it has new feedback for the agent');
  const isUpdated = before.state === 'updating' && facts.mergedInto[0] === headOf(before);
  if (pull.headCommit !== headOf(before) && !isUpdated) return remove(PUSHED);
  if ('refusal' in admission) return remove(admission.refusal);
  // It keeps the place of its first admission.
  const entry = { ...before, admission: { ...before.admission, by: admission.by, ids: admission.ids } };
  if (pull.headCommit !== headOf(before)) {
    const commits = [...entry.commits, pull.headCommit];
    return { entry: { ...enter(entry, 'checking', now), commits, tries: 0 } };
  }
  // While the checks run on a merge of the base, the pull request need not be ready.
  const obstacle = notReady ?? (facts.ci.mayStillReport === true ? NO_REPORT_YET : undefined);
  if (obstacle !== undefined && entry.commits.length === 1) {
    if (entry.state === 'admitted' && now - entry.changedAt >= READY_WAIT_MS)
      return remove(`it was not ready within ${READY_WAIT_MS / HOUR_MS} hours: ${obstacle}`);
    return { entry: { ...enter(entry, 'admitted', now), reason: obstacle, baseCommit: null } };
  }
  if (hasTurn(entry)) return stepTurn(entry, facts);
  if (entry.state === 'waiting') {
    const isFirst = line[0]?.taskId === entry.taskId && facts.hasEarlierAdmission !== true;
    return { entry: isFirst ? enter(entry, 'checking', now) : entry };
  }
  if (line.length >= mergeQueue.QUEUE_LENGTH_MAX)
    return remove(`${mergeQueue.QUEUE_LENGTH_MAX} pull requests wait already, which is the maximum`);
  return { entry: enter(entry, 'waiting', now) };
}

function stepTurn(before: Entry, facts: Facts): Step {
  const { checks, ci, base, notReady, now } = facts;
  if (base === undefined) return { entry: before };
  const remove = (reason: string): Step => ({ entry: removed(before, reason, now) });
  const named = (status: work.CheckResult['status']) =>
    (checks ?? []).filter((check) => check.status === status).map(({ name }) => name);
  const [failed, unknown] = [named('failed'), named('could_not_run')];
  if (unknown.length > 0 && failed.length === 0)
    return remove(`${listOf(unknown)} could not run. The text of the pull request says why`);
  const [admitted = '', ...merges] = before.commits;
  if (checks !== undefined && merges.length > 0 && !facts.mergedInto.includes(admitted))
    return remove(PUSHED);
  if (failed.length > 0)
    return {
      ...remove(`${listOf(failed)} failed together with the base. The agent repairs it`),
      repair: 'checks',
    };
  if (ci.state === 'failure') return remove(`CI fails: ${listOf(ci.failed.map(({ name }) => name))}`);
  if (!base.isInHead) {
    if (merges.length >= UPDATES_MAX)
      return remove(`its base has moved ${UPDATES_MAX} times during the checks`);
    return { entry: { ...enter(before, 'updating', now), baseCommit: null }, action: 'update' };
  }
  // The head has commits that somebody has taken out of the base. A merge would bring them back.
  if (before.baseCommit !== null && before.baseCommit !== base.commit)
    return remove('its base branch was reset to an earlier commit');
  const entry = { ...before, baseCommit: base.commit };
  const awaited = findAwaited(facts);
  const isLate = now - entry.changedAt >= facts.ciStartMs;
  const silent = [...(isLate ? awaited : []), ...ci.missing, ...ci.notStarted, ...(ci.unfinished ?? [])];
  if (silent.length > 0) return remove(`CI has no result for ${listOf([...new Set(silent)])}`);
  if (checks === undefined || ci.state === 'pending' || awaited.length > 0) {
    if (entry.state === 'checking' && now - entry.changedAt >= CHECKING_MS_MAX)
      return remove(`its checks have not ended within ${CHECKING_MS_MAX / HOUR_MS} hours`);
    return { entry: enter(entry, 'checking', now) };
  }
  const red = [...named('failed_before'), ...ci.failingOnBase];
  if (red.length > 0)
    return remove(`it has failures that the base has too: ${listOf(red)}. Repair the base, or merge by hand`);
  if (notReady !== undefined) return remove(`it is not ready: ${notReady}`);
  return { entry: enter(entry, 'merging', now), action: 'merge' };
}

/** Without a protection, nothing else knows of a slow CI system. The workflows of the forge can change with the base, so one of them is enough. */
function findAwaited({ admittedCi, ci: { reported } }: Facts): string[] {
  return admittedCi
    .filter(({ name, event }) => !reported.includes(name) && (event === null || reported.length === 0))
    .map(({ name }) => name);
}

/** What the result of an action means. After an update, only the next look tells the new head. */
export function stepAfter(entry: Entry, outcome: MergeOutcome, now: Instant): Step {
  const isUpdate = entry.state === 'updating';
  if (outcome.state === 'done') return { entry: isUpdate ? entry : enter(entry, 'merged', now) };
  if (outcome.state === 'conflict')
    return { entry: removed(entry, FEEDBACK_REASONS.conflict ?? '', now), repair: 'conflict' };
  const tries = entry.tries + 1;
  if (outcome.state === 'busy' && (tries < BUSY_LIMIT.tries || now - entry.changedAt < BUSY_LIMIT.ms))
    return { entry: { ...entry, tries } };
  const said = sanitizeLine(outcome.reason, TEXT_CHARACTERS_MAX).replace(/\.$/, '');
  return {
    entry: removed(
      entry,
      `${isUpdate ? 'the base cannot be merged in' : 'Gitea refuses the merge'}: ${said}`,
      now,
    ),
  };
}

export function removed(entry: Entry, reason: string, now: Instant): Entry {
  return { ...enter(entry, 'removed', now), reason };
}

export function enter(entry: Entry, state: Entry['state'], now: Instant): Entry {
  return entry.state === state ? entry : { ...entry, state, reason: null, changedAt: now };
}

function listOf(names: readonly string[]): string {
  return someOf(names, (name) => codeSpan(name, TEXT_CHARACTERS_MAX), ', ');
}
