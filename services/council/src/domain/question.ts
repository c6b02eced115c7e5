/** The one question to the people of a brief. The monitor keeps it, and the council waits for its reply in the phase propose. */
import { CORE_ROLES } from './core-seats.ts';
import { type Council, type Question, type Round, withSeat } from './council.ts';
import { type InputOf } from './input.ts';
import { accepted, type CouncilStep, transition, unchanged } from './transitions.ts';

const [FIRST_AUTHOR] = CORE_ROLES;

/** Whether news about the question can change the council. */
export function watchesQuestion(council: Council): council is Council & { readonly round: Round } {
  const { status, round, question } = council;
  return (
    status === 'active' && round?.phase === 'propose' && (question === null || question.state === 'open')
  );
}

export function onQuestion(council: Council, { at, state, answerBy }: InputOf<'question'>): CouncilStep {
  if (!watchesQuestion(council)) return unchanged(council);
  const change = (next: Question['state'], reason: string, seats = council.seats): CouncilStep => {
    const patch = {
      question: { state: next, answerBy },
      seats,
      round: { ...council.round, phaseOpenedAt: at },
    };
    return accepted(transition(council, 'seat_changed', patch, { at, reason }));
  };
  if (council.question === null) {
    // A reply can be faster than this news. For a further council, an answered question is that of an earlier council.
    const isAsked = state === 'open' || (state === 'answered' && council.planNumber === 1);
    return isAsked ? change('open', 'a member has asked a question') : unchanged(council);
  }
  if (state === 'open') {
    return answerBy === council.question.answerBy
      ? unchanged(council)
      : change('open', 'the question has a new deadline');
  }
  if (state !== 'answered') return change('closed', 'the question has no reply, so its proposal holds');
  const seats = withSeat(council, FIRST_AUTHOR, { skippedIn: null });
  return change('answered', `the question has a reply; ${FIRST_AUTHOR} writes again`, seats);
}

export function isQuestionOpen({ question }: Council): boolean {
  return question?.state === 'open';
}

/** Whether this role has not yet worked with the reply. */
export function owesRewrite({ question }: Council, role: string): boolean {
  return question?.state === 'answered' && role === FIRST_AUTHOR;
}

export function closedQuestion({ question }: Council): Question | null {
  return question && { ...question, state: 'closed' };
}
