/**
 * The phases of a round: propose → critique → revise → vote.
 *
 * 1. A phase ends at the first downbeat at which nobody owes anything (`turns.ts`). When all answers of the round have `has_objection`,
 *    their members follow the turns and not the beat, so the phase ends at once.
 * 2. A turn ends without its answers after `phaseMsMax`. Each author has this time for itself.
 * 3. An unfinished turn starts again if the council missed the downbeat that would have ended it, for example because no replica ran.
 * 4. No turn times out while the question is open, or while a member waits for a slot or for its model provider. After the wait, the
 *    members have `phaseMsMax` again.
 */
import { closeRound, type Moment } from './close-round.ts';
import { type Council, phaseKey, type Round, type RoundPhase } from './council.ts';
import { type InputOf } from './input.ts';
import { closedQuestion, isQuestionOpen } from './question.ts';
import { type Accepted, accepted, type CouncilStep, transition, unchanged } from './transitions.ts';
import { isInOrder, owingSeats, turnOf, turnOpenedAt } from './turns.ts';

const NEXT: Readonly<Record<Exclude<RoundPhase, 'vote'>, RoundPhase>> = {
  propose: 'critique',
  critique: 'revise',
  revise: 'vote',
};

export function onDownbeat(council: Council, input: InputOf<'downbeat'>): CouncilStep {
  const { round } = council;
  if (council.status !== 'active' || round === null) return unchanged(council);
  const { at, beat } = input;
  if (beat < round.phaseOpenedAtBeat) {
    const reason = `the pulse counts from a new beginning; the phase ${round.phase} goes on`;
    const patch = { round: { ...round, openedAtBeat: beat, phaseOpenedAtBeat: beat } };
    return accepted(transition(council, 'phase_changed', patch, { at, reason }));
  }
  // With the same beat, another replica has applied this downbeat.
  if (beat === round.phaseOpenedAtBeat || isQuestionOpen(council)) return unchanged(council);
  if (owingSeats(council, round, at).length === 0)
    return endFinishedPhases(endPhase(council, round, input), input);
  const [before] = turnOf(council);
  if (isInOrder(round) && before !== undefined && before !== turnOf(council, at)[0]) {
    const patch = { round: { ...round, phaseOpenedAt: at } };
    const reason = `${before.role} is offline, so the next author goes on`;
    return accepted(transition(council, 'seat_changed', patch, { at, reason }));
  }
  return isTurnOverdue(council, input) ? timeOut(council, round, input) : unchanged(council);
}

/** Whether the time of the turn is over although answers are missing. */
export function isTurnOverdue(council: Council, { at, phaseMsMax }: InputOf<'downbeat'>): boolean {
  const turn = turnOf(council, at);
  if (council.round === null || turn.length === 0 || turn.some(({ isQueued }) => isQueued)) return false;
  return at - turnOpenedAt(council, council.round) >= phaseMsMax;
}

function timeOut(council: Council, round: Round, input: InputOf<'downbeat'>): CouncilStep {
  const { at, beat, barMs, phaseMsMax, lastWaitedAt = -Infinity } = input;
  const from = (phaseOpenedAt: number) => ({ round: { ...round, phaseOpenedAtBeat: beat, phaseOpenedAt } });
  if (lastWaitedAt === at || at - lastWaitedAt < phaseMsMax) {
    const reason = `${round.phase} gets more time, because of a wait for the model provider`;
    return accepted(transition(council, 'phase_changed', from(lastWaitedAt), { at, reason }));
  }
  // Downbeats can be late, so there is one bar of tolerance.
  if (at - turnOpenedAt(council, round) >= phaseMsMax + 2 * barMs) {
    const reason = `${round.phase} starts again: the council missed a downbeat`;
    return accepted(transition(council, 'phase_changed', from(at), { at, reason }));
  }
  const [late, next] = owingSeats(council, round, at);
  const turn = turnOf(council, at);
  const seats = council.seats.map((seat) =>
    turn.includes(seat) ? { ...seat, skippedIn: phaseKey(round) } : seat,
  );
  if (!isInOrder(round) || late === undefined || next === undefined) {
    return endFinishedPhases(endPhase({ ...council, seats }, round, input), input);
  }
  const reason = `the time of ${late.role} is over, so ${next.role} goes on`;
  return accepted(transition(council, 'seat_changed', { ...from(at), seats }, { at, reason }));
}

/** Continues a change with the end of each phase that need not wait for a downbeat. Each phase keeps its event. */
export function endFinishedPhases(
  change: CouncilStep,
  { at, beat }: { readonly at: number; readonly beat?: number },
): CouncilStep {
  if ('rejected' in change || change.transitions.length === 0 || beat === undefined) return change;
  const { state: council } = change;
  const { round } = council;
  if (council.status !== 'active' || round === null || isQuestionOpen(council)) return change;
  const answers = council.answers.filter((answer) => answer.round === round.number);
  const followsTurns = answers.length > 0 && answers.every(({ hasObjection }) => hasObjection !== null);
  if (!followsTurns || owingSeats(council, round, at).length > 0) return change;
  // The first phase begins in the middle of a bar.
  const moment = { at, beat: Math.max(beat, round.phaseOpenedAtBeat) };
  const { state, transitions } = endPhase(council, round, moment);
  return endFinishedPhases({ state, transitions: [...change.transitions, ...transitions] }, moment);
}

function endPhase(council: Council, round: Round, moment: Moment): Accepted {
  if (round.phase === 'vote') return closeRound(council, round, moment);
  const { at, beat } = moment;
  const phase = NEXT[round.phase];
  const patch = {
    round: { ...round, phase, phaseOpenedAtBeat: beat, phaseOpenedAt: at },
    question: closedQuestion(council),
  };
  const reason = `round ${round.number} goes from ${round.phase} to ${phase}`;
  return accepted(transition(council, 'phase_changed', patch, { at, reason }));
}
