/** How agents get and lose the seats of a council. */
import { tasks } from '@whoosh/contracts';
import { isoTime } from '@whoosh/stdx';
import { activate } from './core-seats.ts';
import { type Council, isEnded, type Seat, seatHeldBy, seatOf, withSeat } from './council.ts';
import { type InputOf } from './input.ts';
import {
  accepted,
  type CouncilStep,
  end,
  rejected,
  type Rejected,
  rejectionIfEnded,
  transition,
  unchanged,
} from './transitions.ts';

/** Creates the council. Each seat waits for the agent that the orchestrator deploys for it. */
export function form(input: InputOf<'form'>): CouncilStep {
  const { kind: _, by: __, at, seats, reservedUntil, planNumber = 1, ...given } = input;
  const council: Council = {
    ...given,
    planNumber,
    status: 'forming',
    reason: null,
    seats: seats.map((seat, position) => ({
      ...seat,
      position,
      status: 'open',
      agentId: null,
      deploymentId: null,
      reservedUntil,
      claimedAt: null,
      agentLostAt: null,
      isQueued: false,
      skippedIn: null,
    })),
    artifacts: [],
    votes: [],
    answers: [],
    question: null,
    round: null,
    rounds: [],
    revision: 1,
    createdAt: at,
    updatedAt: at,
  };
  const reason = `a Design Brief needs ${seats.map(({ role }) => role).join(', ')}`;
  return accepted({ name: 'forming', state: council, from: null, to: 'forming', reason });
}

/**
 * Reserves an open seat for the agent of a deployment. A seat that was already offered to all agents stays open to all,
 * because an agent may be about to claim it.
 */
export function reserve(council: Council, input: InputOf<'reserve'>): CouncilStep {
  const seat = seatOf(council, input.role);
  if (isEnded(council.status) || seat?.status !== 'open' || seat.reservedUntil === null) {
    return unchanged(council);
  }
  if (seat.deploymentId === input.deploymentId && seat.reservedUntil >= input.until) {
    return unchanged(council);
  }
  const reason = `${input.role} is reserved for the agent deployed for it`;
  const seats = withSeat(council, input.role, {
    deploymentId: input.deploymentId,
    reservedUntil: Math.max(input.until, seat.reservedUntil),
  });
  return accepted(transition(council, 'seat_changed', { seats }, { at: input.at, reason }));
}

/**
 * Gives the seat to the first qualified agent that claims it. The same agent may repeat its claim. Other agents get the
 * error `taken` with the holder's id.
 */
export function claim(council: Council, input: InputOf<'claim'>): CouncilStep {
  const seat = seatOf(council, input.role);
  if (seat === undefined) return rejected('not_found', `The council has no seat ${input.role}.`);
  if (seat.status === 'claimed' && seat.agentId === input.agentId) return unchanged(council);
  const rejection =
    rejectionIfEnded(council) ?? rejectedBySeat(seat) ?? rejectedForAgent(council, seat, input);
  if (rejection) return rejection;
  const { at, agentId, role } = input;
  const seats = withSeat(council, role, {
    status: 'claimed',
    agentId,
    claimedAt: at,
    reservedUntil: null,
    agentLostAt: null,
    isQueued: false,
  });
  const claimed = transition(
    council,
    'role_claimed',
    { seats },
    { at, reason: `${agentId} claimed ${role}` },
  );
  const activated = activate(claimed.state, input);
  return activated ? accepted(claimed, activated) : accepted(claimed);
}

function rejectedBySeat(seat: Seat): Rejected | undefined {
  const { role, agentId } = seat;
  if (seat.status === 'claimed') {
    return rejected('taken', `Agent ${agentId ?? 'unknown'} holds the seat ${role}.`, {
      role,
      agent_id: agentId,
    });
  }
  if (seat.status === 'absent') {
    return rejected('failed_precondition', `The deadline for the seat ${role} has passed.`, { role });
  }
  return undefined;
}

function rejectedForAgent(council: Council, seat: Seat, input: InputOf<'claim'>): Rejected | undefined {
  const held = seatHeldBy(council, input.agentId);
  if (held) {
    return rejected('not_qualified', `Agent ${input.agentId} already holds the seat ${held.role}.`, {
      holds: held.role,
    });
  }
  if (seat.reservedUntil !== null && seat.reservedUntil > input.at) {
    if (seat.deploymentId === null) {
      return rejected(
        'unavailable',
        `The orchestrator has not yet named the agent for ${seat.role}. Try again in a few seconds.`,
      );
    }
    if (seat.deploymentId !== input.deploymentId) {
      return rejected('not_qualified', `The seat ${seat.role} is reserved for the agent deployed for it.`, {
        reserved_until: isoTime(seat.reservedUntil),
      });
    }
  }
  const missing = missingCapabilities(input);
  if (missing.length === 0) return undefined;
  return rejected(
    'not_qualified',
    `Agent ${input.agentId} lacks capabilities for the seat ${seat.role}: ${missing.join(', ')}.`,
    { missing },
  );
}

/** An agent qualifies with the role's id, or with all capabilities that the role lists. */
function missingCapabilities({ role, capabilities, required }: InputOf<'claim'>): string[] {
  const offered = new Set(capabilities.map((capability) => capability.trim().toLowerCase()));
  if (offered.has(role)) return [];
  const missing = required.filter((capability) => !offered.has(capability.toLowerCase()));
  return required.length === 0 ? [role] : missing;
}

/**
 * The holder of a seat is offline. The agent that was deployed for the seat keeps it, because the orchestrator starts it
 * again under the same id. The seat of any other agent is offered again.
 */
export function onAgentLost(council: Council, input: InputOf<'agent_lost'>): CouncilStep {
  const seat = seatHeldBy(council, input.agentId);
  if (isEnded(council.status) || seat === undefined) return unchanged(council);
  const { at, agentId, deploymentId } = input;
  if (seat.deploymentId !== null && seat.deploymentId === deploymentId) {
    if (seat.agentLostAt !== null) return unchanged(council);
    const seats = withSeat(council, seat.role, { agentLostAt: at });
    const reason = `${agentId} (${seat.role}) is offline; the orchestrator starts it again`;
    return accepted(transition(council, 'seat_changed', { seats }, { at, reason }));
  }
  const seats = withSeat(council, seat.role, { status: 'open', agentId: null, claimedAt: null });
  const reason = `${seat.role} is offered again: ${agentId} is offline`;
  return accepted(transition(council, 'role_offered', { seats }, { at, reason }));
}

/** The lost agent of a seat is online again. */
export function onAgentBack(council: Council, input: InputOf<'agent_back'>): CouncilStep {
  const seat = seatHeldBy(council, input.agentId);
  if (isEnded(council.status) || seat === undefined || seat.agentLostAt === null) return unchanged(council);
  const seats = withSeat(council, seat.role, { agentLostAt: null });
  const reason = `${input.agentId} (${seat.role}) is online again`;
  return accepted(transition(council, 'seat_changed', { seats }, { at: input.at, reason }));
}

/** The holder of a seat cannot work. Without one of its core members, the council fails. */
export function onAgentFailed(
  council: Council,
  { at, agentId, reason }: InputOf<'agent_failed'>,
): CouncilStep {
  const seat = council.seats.find((one) => one.agentId === agentId);
  if (seat === undefined) {
    return rejected('permission_denied', `Agent ${agentId} holds no seat in this council.`);
  }
  if (isEnded(council.status) || seat.status !== 'claimed') return unchanged(council);
  const problem = `${seat.role} cannot work: ${reason.replace(/\.$/, '')}`;
  if (seat.required)
    return accepted(end(council, 'failed', { at, reason: `${problem}. ${tasks.RETRY_HINT}` }));
  const seats = withSeat(council, seat.role, { status: 'absent' });
  return accepted(
    transition(
      council,
      'seat_changed',
      { seats },
      { at, reason: `${problem}; the council continues without` },
    ),
  );
}
