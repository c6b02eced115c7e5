/**
 * The rules of the queue: `admitted → waiting → checking ⇄ updating`, then `merging → merged`. Each state can end in `removed`. A state is
 * stored before its action, and each step begins with a new look, so a crash at any point repeats nothing that has taken effect. A step
 * with an action is decided once more, on facts that are read directly before it.
 */
import { mergeQueue, type work } from '@whoosh/contracts';
import { awaitsCi, isLeftToCi, isNeeded, lacksCheck } from '@whoosh/contracts/check-verdicts';
import { type Check, type MergeOutcome, type PullRequest, type MergeStyle } from '@whoosh/forge';
import { codeSpan, sanitizeLine, someOf } from '@whoosh/pull-request-text';
import { type Instant } from '@whoosh/stdx';
import { type CiState } from '../../domain/pull-request-state.ts';
import { REFUSAL_ADVICE, START_AGAIN } from './advice.ts';
import { type Admission, type Entry, hasTurn, headOf, type Refusal, isOwnAdmission } from './entry.ts';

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
  /** The feedback for the agent, and the number of the newest that `notReady` considers. */
  readonly feedback: readonly Pick<work.Feedback, 'number' | 'kind'>[];
  readonly judgedFeedback: number;
  /** Why the pull request is not ready. The text can follow the word "because". */
  readonly notReady: string | undefined;
  /** It waits for an agent or a person, and not for checks. */
  readonly isPaused: boolean;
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
  /** Undefined until a step has an action. */
  readonly last?: LastFacts;
  readonly now: Instant;
}

/** What only an update or a merge depends on. */
export interface LastFacts {
  /** Why the work is no longer wanted. The text can follow the word "because". */
  readonly withdrawal: string | undefined;
  readonly style: MergeStyle | null;
  /** Known only for the style `fast-forward-only`, which would put them into the base. */
  readonly hasMergeCommits: boolean;
  readonly hasBlocker: boolean;
  readonly signatures: 'not_required' | 'forge_signs' | 'no_key';
}

export interface Step {
  readonly entry: Entry;
  readonly action?: 'update' | 'rebase' | 'merge';
  /** What the agent gets to repair. */
  readonly repair?: 'checks' | 'conflict' | 'rebase';
}

const FEEDBACK_REASONS: Partial<Record<work.Feedback['kind'], string>> = {
  checks: 'a check or CI fails. The agent repairs it',
  conflict: 'it has conflicts with its base. The agent resolves them',
};
const NO_REPORT_YET = 'CI has reported on its base, but not on its newest commit';
const PUSHED = 'its branch has a commit that was not approved';

export function stepEntry(before: Entry, facts: Facts): Step {
  const { pull, admission, feedback, line, now } = facts;
  const remove = (reason: string): Step => ({ entry: removed(before, reason, now) });
  if (pull.baseBranch !== before.baseBranch) return remove('its base branch was changed');
  // An approval holds while its commit does, so the words of people only pause it. A step is admitted again by itself.
  const news = feedback.find(
    ({ number, kind }) =>
      number > before.feedback && (kind in FEEDBACK_REASONS || isOwnAdmission(before.admission)),
  );
  if (news !== undefined) return remove(FEEDBACK_REASONS[news.kind] ?? 'it has new feedback for the agent');
  const isUpdated = before.state === 'updating' && facts.mergedInto[0] === headOf(before);
  if (pull.headCommit !== headOf(before) && !isUpdated) return remove(PUSHED);
  if ('refusal' in admission) return remove(admission.refusal);
  // It keeps the place of its first admission.
  const entry = { ...before, admission: { ...before.admission, by: admission.by, ids: admission.ids } };
  if (pull.headCommit !== headOf(before)) {
    const commits = [...entry.commits, pull.headCommit];
    return { entry: { ...enter(entry, 'checking', now), commits, tries: 0 } };
  }
  const obstacle = admission.hold ?? findObstacle(entry, facts);
  if (obstacle !== undefined) {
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
    return remove(
      `${mergeQueue.QUEUE_LENGTH_MAX} pull requests wait already, which is the maximum. Wait until some are merged`,
    );
  return { entry: enter(entry, 'waiting', now) };
}

/** Why the entry cannot have a position. While the checks run on an update, the pull request need not be ready. */
function findObstacle(
  { commits }: Entry,
  { feedback, judgedFeedback, notReady, isPaused, ci }: Facts,
): string | undefined {
  if (feedback.some(({ number }) => number > judgedFeedback)) return 'new feedback waits for the agent';
  if (commits.length > 1) return isPaused ? notReady : undefined;
  return notReady ?? (ci.mayStillReport === true ? NO_REPORT_YET : undefined);
}

function stepTurn(before: Entry, facts: Facts): Step {
  const { checks, ci, base, notReady, now } = facts;
  if (base === undefined) return { entry: before };
  const remove = (reason: string): Step => ({ entry: removed(before, reason, now) });
  const named = (status: work.CheckResult['status']) =>
    (checks ?? [])
      .filter(
        (check) => check.status === status && isNeeded(check) && !lacksCheck(check) && !isLeftToCi(check),
      )
      .map(({ name }) => name);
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
  if (ci.state === 'failure')
    return remove(
      `CI fails: ${listOf(ci.failed.map(({ name }) => name))}. Run it again, or wait for the agent's repair`,
    );
  if (!base.isInHead) {
    if (merges.length >= UPDATES_MAX)
      return remove(
        `its base has moved ${UPDATES_MAX} times during the checks. Pause other pushes to it, or merge by hand`,
      );
    return stepAction({ ...before, baseCommit: null }, 'update', facts);
  }
  // The head has commits that somebody has taken out of the base. A merge would bring them back.
  if (before.baseCommit !== null && before.baseCommit !== base.commit)
    return remove('its base branch was reset to an earlier commit');
  const entry = { ...before, baseCommit: base.commit };
  const awaited = findAwaited(facts);
  const isLate = now - entry.changedAt >= facts.ciStartMs;
  const silent = [...(isLate ? awaited : []), ...ci.missing, ...ci.notStarted, ...(ci.unfinished ?? [])];
  if (silent.length > 0)
    return remove(
      `CI has no result for ${listOf([...new Set(silent)])}. Start that CI or its runner, or merge by hand`,
    );
  if (checks === undefined || checks.some(awaitsCi) || ci.state === 'pending' || awaited.length > 0) {
    if (entry.state === 'checking' && now - entry.changedAt >= CHECKING_MS_MAX)
      return remove(
        `its checks have not ended within ${CHECKING_MS_MAX / HOUR_MS} hours. Run them again, or merge by hand`,
      );
    return { entry: enter(entry, 'checking', now) };
  }
  const red = [...named('failed_before'), ...ci.failingOnBase];
  if (red.length > 0)
    return remove(`it has failures that the base has too: ${listOf(red)}. Repair the base, or merge by hand`);
  if (notReady !== undefined) return remove(`it is not ready: ${notReady}`);
  return stepAction(entry, 'merge', facts);
}

/** The other styles squash or drop a merge of the base, so only `fast-forward-only` needs a rebase of the branch. */
function stepAction(entry: Entry, wanted: 'update' | 'merge', { last, now }: Facts): Step {
  const next = enter(entry, wanted === 'merge' ? 'merging' : 'updating', now);
  if (last === undefined) return { entry: next, action: wanted };
  const remove = (reason: string): Step => ({ entry: removed(entry, reason, now) });
  if (last.withdrawal !== undefined)
    return {
      entry: { ...removed(entry, `its task is cancelled: ${last.withdrawal}`, now), advice: START_AGAIN },
    };
  if (last.style === null) return remove('the repository allows no merge style. Allow one in its settings');
  if (last.hasBlocker)
    return remove('it depends on an open issue or pull request. Close that one, or remove the dependency');
  if (wanted === 'merge')
    return last.hasMergeCommits
      ? {
          ...remove('it has merge commits, and the repository wants a linear history. The agent rebases it'),
          repair: 'rebase',
        }
      : { entry: next, action: 'merge' };
  const isRebase = last.style === 'fast-forward-only';
  // An unsigned commit would keep everybody from merging the pull request.
  if (last.signatures === 'no_key' || (isRebase && last.signatures === 'forge_signs'))
    return remove(
      `its base requires signed commits, and Gitea ${isRebase ? 'signs no rebase' : 'has no signing key'}. To let the agent update it, write \`@whoosh update the branch\``,
    );
  return { entry: next, action: isRebase ? 'rebase' : 'update' };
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
  const advice = REFUSAL_ADVICE[(outcome.state === 'refused' && outcome.cause) || 'unknown'];
  return {
    entry: removed(entry, `Gitea refuses the ${isUpdate ? 'update' : 'merge'}: ${said}. ${advice}`, now),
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
