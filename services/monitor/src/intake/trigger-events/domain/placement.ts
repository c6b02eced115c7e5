/** Decides whether a command starts an attempt, belongs to the present one, or waits for its end. */
import { WORK_KINDS, type WorkKind, type WorkRules, workRules } from '@whoosh/contracts/work-kinds';
import { type Instant } from '@whoosh/stdx';
import { type Task } from '../../../tasks/domain/task.ts';
import { TEXT_ENTRY, type TriggerEventKind } from './trigger-event.ts';
import { type Command } from './command.ts';

/** An assignment or a label this close to a mention only underlines it. */
const SAME_COMMAND_MS = 60_000;

/**
 * `resting`: no agent goes on until a person acts. `stopped`: the attempt was cancelled. `failed`: its team has ended without a result.
 */
export type Phase = 'running' | 'resting' | 'completed' | 'stopped' | 'failed';

export interface Attempt {
  readonly workKind: WorkKind;
  /** The profile that a person has chosen. */
  readonly agent?: string | undefined;
  readonly gesture: TriggerEventKind;
  /** The timeline entry of its trigger event. The time is undefined when somebody has deleted the trigger event. */
  readonly entry: number;
  readonly at: Instant | undefined;
  readonly phase: Phase;
  readonly hasPullRequest: boolean;
  /** People can see the review a moment before its attempt ends. */
  readonly hasReviewed: boolean;
}

/** What lies between an attempt and a command. */
export interface Relation {
  /** The agents of the attempt have got the mention as feedback. */
  readonly isFeedback: boolean;
  /** The trigger event was made while the attempt ran. */
  readonly isFromItsTime: boolean;
  /** Since the attempt began, somebody has taken back a trigger event of this kind. */
  readonly isRepeated: boolean;
  readonly hasPushBetween: boolean;
}

export type Placement = 'start' | 'join' | 'wait' | 'refuse';

type WithKind = Pick<Attempt, 'workKind'>;

const rules = ({ workKind }: WithKind): WorkRules => WORK_KINDS[workKind];

/** A request for a review also means a first review that upkeep has started, for example. */
const haveSameGoal = (a: WithKind, b: WithKind): boolean => rules(a).request.goal === rules(b).request.goal;

export function phaseOf({ status, work }: Pick<Task, 'status' | 'work'>, hasTeamFailed: boolean): Phase {
  if (status === 'completed') return 'completed';
  if (status === 'cancelled') return 'stopped';
  if (hasTeamFailed) return 'failed';
  if (work?.pullRequest?.state === 'closed') return 'resting';
  const outcome = status === 'in_review' ? work?.result?.outcome : undefined;
  // Also while its agent revises it, people can accept the plan that they see.
  if (outcome === 'failed' || work?.result?.has_plan === true) return 'resting';
  // The monitor ends work without a pull request itself, once Gitea shows its result.
  if (!workRules(work).opensPullRequest) return outcome === 'question' ? 'resting' : 'running';
  const isOpen = outcome === 'no_change' && work?.pullRequest === null && work.result?.is_answer !== true;
  return isOpen ? 'resting' : 'running';
}

/** Whether the reconciliation of the attempt reads mentions, and answers those that it refuses. */
export function takesFeedback(attempt: Attempt | undefined): boolean {
  return (attempt?.phase === 'running' || attempt?.phase === 'resting') && rules(attempt).takesFeedback;
}

/** Oldest first, but of trigger events that make one attempt, the one that should start it comes first. */
export function inOrder<Each extends Command>(commands: readonly Each[]): Each[] {
  const leaderOf = (command: Command): Command | undefined => {
    // Only the assignment can be taken back. On a pull request, only the mention says what to do.
    if (rules(command).opensPullRequest) return commands.find(({ kind }) => kind === 'assignment');
    if (hasWords(command)) return undefined;
    return commands.find(
      (other) => hasWords(other) && isSameCommand(command, { ...other, gesture: other.kind }),
    );
  };
  const rank = (command: Command): number => {
    const leader = leaderOf(command) ?? command;
    return leader.entry > command.entry ? leader.entry + 0.5 : command.entry;
  };
  return commands.toSorted((a, b) => rank(a) - rank(b));
}

export function placeCommand(command: Command, attempt: Attempt | undefined, relation: Relation): Placement {
  if (attempt === undefined) return 'start';
  const { name } = command.issueCommand ?? {};
  const isOwn = name === undefined || name === rules(attempt).joinedBy;
  const isOtherAgent = (command.agent ?? attempt.agent) !== attempt.agent && command.entry > attempt.entry;
  if (!isOwn || isOtherAgent) return placeOtherWork(attempt);
  // Earlier comments belong to the instructions of an attempt. A retry has the entry of the newest one.
  const isNewest =
    command.kind === 'mention' && command.entry === attempt.entry && command.entry !== TEXT_ENTRY;
  if ((command.entry < attempt.entry || isNewest) && rules(attempt).opensPullRequest) return 'join';
  return hasWords(command)
    ? placeMention(command, attempt, relation)
    : placeSignal(command, attempt, relation);
}

/** A command for other work than that of the attempt. It never replaces work on a change. */
function placeOtherWork({ workKind, phase, hasPullRequest }: Attempt): Placement {
  if (phase === 'running') return WORK_KINDS[workKind].opensPullRequest ? 'refuse' : 'wait';
  return phase === 'resting' && hasPullRequest ? 'refuse' : 'start';
}

function hasWords({ kind, intent, workKind }: Command): boolean {
  return kind === 'mention' && !(intent === 'bare' && WORK_KINDS[workKind].givesVerdict);
}

function isSameCommand(command: Command, other: Pick<Attempt, 'workKind' | 'gesture' | 'at'>): boolean {
  if (haveSameGoal(command, other)) return true;
  // The label of an issue always asks for a pull request.
  const isVague = command.kind === 'assignment' || (command.kind === 'label' && rules(command).givesVerdict);
  return isVague && other.gesture === 'mention' && Math.abs(command.at - (other.at ?? 0)) <= SAME_COMMAND_MS;
}

/** Places a trigger event without words of its own. */
function placeSignal(
  command: Command,
  attempt: Attempt,
  { isRepeated, hasPushBetween }: Relation,
): Placement {
  const isSame = isSameCommand(command, attempt) && !hasPushBetween;
  if (isSame && command.entry < attempt.entry) return 'join';
  if (attempt.phase !== 'running') return 'start';
  const isRestart =
    command.kind === attempt.gesture || (command.kind === 'label' && rules(attempt).opensPullRequest);
  if (isRepeated && isRestart) return 'start';
  return isSame && !attempt.hasReviewed ? 'join' : 'wait';
}

function placeMention(
  command: Command,
  attempt: Attempt,
  { isFeedback, isFromItsTime }: Relation,
): Placement {
  const { phase } = attempt;
  const isAbout =
    rules(attempt).writesTaskPlan ||
    haveSameGoal(command, attempt) ||
    rules(command).onlyAnswers ||
    command.intent === 'unsure' ||
    command.intent === 'bare';
  const fits = rules(attempt).takesFeedback && isAbout && command.entry > attempt.entry;
  if (fits && isFeedback && phase !== 'failed') return 'join';
  switch (phase) {
    case 'completed':
      return 'start';
    case 'stopped':
    case 'failed':
      // What people said to an agent must not start it again.
      return fits && isFromItsTime ? 'join' : 'start';
    default:
      if (attempt.hasPullRequest) return 'join';
      // The attempt can still end before its agent gets the mention.
      return phase === 'resting' && !fits ? 'start' : 'wait';
  }
}
