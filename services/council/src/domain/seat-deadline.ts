/** What happens when the time to claim a seat is over. */
import { tasks } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type Council, isEnded, type Seat, SEAT_DEADLINE_BEATS } from './council.ts';
import { type InputOf } from './input.ts';
import {
  accepted,
  type CouncilStep,
  type CouncilTransition,
  end,
  transition,
  unchanged,
} from './transitions.ts';

/** A check of the deadlines can be this late without an interruption. */
const CHECK_DELAY_MS_MAX = 10_000;

/** Offers seats whose reservation has expired to all agents. After the deadline, closes the empty seats. */
export function applyDeadlines(council: Council, input: InputOf<'clock'>): CouncilStep {
  if (isEnded(council.status)) return unchanged(council);
  const offered = offerExpiredReservations(council, input);
  const closed = closeEmptySeats(offered?.state ?? council, input);
  const [first, ...further] = [offered, closed].filter((change) => change !== undefined);
  return first === undefined ? unchanged(council) : accepted(first, ...further);
}

/**
 * Moves the deadline of a forming council, because agents cannot claim its seats. `reason` stays visible until the
 * council is active.
 */
export function extendDeadline(council: Council, input: InputOf<'extend_deadline'>): CouncilStep {
  const { at, until, reason } = input;
  if (council.status !== 'forming' || council.seatDeadlineAt >= until) return unchanged(council);
  const patch = { seatDeadlineAt: until, reason };
  return accepted(
    transition(council, 'seat_changed', patch, { at, reason: `the deadline for seats moves: ${reason}` }),
  );
}

/**
 * Whether agents may have had no chance to claim seats since the last check. The service has just started, its database was
 * unavailable, the machine slept, or the clock jumped ahead.
 */
export function wasInterrupted(checkedAt: Instant | undefined, at: Instant, intervalMs: number): boolean {
  return checkedAt === undefined || at - checkedAt > intervalMs + CHECK_DELAY_MS_MAX;
}

function offerExpiredReservations(council: Council, { at }: InputOf<'clock'>): CouncilTransition | undefined {
  const free = council.seats.filter(
    ({ status, reservedUntil }) => status === 'open' && reservedUntil !== null && reservedUntil <= at,
  );
  if (free.length === 0) return undefined;
  const seats = council.seats.map((seat) => (free.includes(seat) ? { ...seat, reservedUntil: null } : seat));
  const reason = `any qualified agent may claim ${free.map(({ role }) => role).join(', ')}`;
  return transition(council, 'role_offered', { seats }, { at, reason });
}

function closeEmptySeats(council: Council, input: InputOf<'clock'>): CouncilTransition | undefined {
  if (!isDeadlineOver(council, input)) return undefined;
  const { at } = input;
  // A core seat that loses its agent later has no deadline. The number of rounds limits the council then.
  const isLate = (seat: Seat): boolean =>
    seat.status === 'open' && (council.status === 'forming' || !seat.required);
  const empty = council.seats.filter(isLate);
  if (empty.length === 0) return undefined;
  const seats = council.seats.map((seat): Seat =>
    isLate(seat) ? { ...seat, status: 'absent', reservedUntil: null } : seat,
  );
  const missing = empty.filter(({ required }) => required).map(({ role }) => role);
  if (missing.length > 0) {
    const reason = `no agent claimed ${missing.join(', ')} before the deadline. ${tasks.RETRY_HINT}`;
    return end({ ...council, seats }, 'failed', { at, reason });
  }
  const reason = `no agent claimed ${empty.map(({ role }) => role).join(', ')}; the council continues without`;
  return transition(council, 'seat_changed', { seats }, { at, reason });
}

/**
 * The deadline is a time and a beat; the later one counts. Without a pulse, or when the pulse has started to count again,
 * only the time counts.
 */
function isDeadlineOver(
  { seatDeadlineAt, seatDeadlineBeat }: Council,
  { at, beat }: { at: number; beat: number | null },
): boolean {
  if (at < seatDeadlineAt) return false;
  if (seatDeadlineBeat === null || beat === null || beat >= seatDeadlineBeat) return true;
  return beat < seatDeadlineBeat - SEAT_DEADLINE_BEATS;
}
