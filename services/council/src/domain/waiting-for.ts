import { councils } from '@whoosh/contracts';
import { RESPONSIBLE_ROLE } from './artifacts.ts';
import { emptyCoreSeats } from './core-seats.ts';
import { type Council, newestOf, type Round } from './council.ts';
import { isQuestionOpen, owesRewrite } from './question.ts';
import { turnOf } from './turns.ts';

/** What must happen before the council goes on, as a short text for people. Null when it has ended. */
export function waitingFor(council: Council): string | null {
  if (council.status === 'forming') {
    const roles = emptyCoreSeats(council).map(({ role }) => role);
    return council.reason ?? `agents for ${roles.join(', ')}`;
  }
  return council.status === 'active' && council.round ? waitingInRound(council, council.round) : null;
}

/** Such a wait ends within a bar. The council learns of a reply a moment after the monitor. */
export function isWaitShort(council: Council): boolean {
  return (
    council.status === 'active' &&
    council.round != null &&
    (isQuestionOpen(council) || turnOf(council).length === 0)
  );
}

function waitingInRound(council: Council, round: Round): string {
  if (isQuestionOpen(council)) return 'a reply to its question';
  const turn = turnOf(council);
  if (turn.length === 0) return 'the next bar';
  const roles = turn.map(({ role }) => role).join(', ');
  if (turn.every(({ isQueued }) => isQueued)) return `a free slot for ${roles}`;
  const missing = councils.ARTIFACT_KINDS.filter((kind) => newestOf(council, kind) === undefined);
  if (
    round.phase === 'propose' &&
    missing.length > 0 &&
    !turn.some(({ role }) => owesRewrite(council, role))
  ) {
    return missing.map((kind) => `${kind} from ${RESPONSIBLE_ROLE[kind]}`).join(', ');
  }
  return `${round.phase === 'vote' ? 'votes' : 'answers'} of ${roles}`;
}
