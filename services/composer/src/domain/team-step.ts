import { CallError, tasks } from '@whoosh/contracts';
import { type StepResult, type Transition } from '@whoosh/outbox/entities';
import { assert, type Instant, unreachable } from '@whoosh/stdx';
import { takeOver, withFallbacks } from './fallbacks.ts';
import { type TeamRole } from './match.ts';
import {
  afterFeedback,
  afterResult,
  firstRound,
  following,
  hasEarlyReview,
  type Next,
  withResult,
} from './rounds.ts';
import { AUTOMATIC, isEnded, type Member, type Round, type Team, type TeamStatus } from './team.ts';
import { type Composed, type TeamInput, type TeamInputOf } from './team-input.ts';

/** The name of a transition selects its event. */
export type TeamTransitionName =
  | 'composed'
  | 'waiting'
  | 'changed'
  | 'joined'
  | 'deployed'
  | 'working'
  | 'completed'
  | 'failed'
  | 'cancelled';

export interface TeamTransition extends Transition<Team> {
  readonly name: TeamTransitionName;
  readonly from: TeamStatus;
  readonly to: TeamStatus;
}

/** The rules of a team: what an input changes. The first input is `compose`. */
export function step(team: Team | undefined, input: TeamInput): StepResult<Team> {
  if (input.kind === 'compose') {
    if (team !== undefined) return unchanged(team);
    return changedBy(composed(newTeam(input), input));
  }
  assert(team !== undefined, 'the first input of a team is `compose`');
  switch (input.kind) {
    case 'recompose':
      return recompose(team, input);
    case 'deployment':
      return followDeployment(team, input);
    case 'agent_working':
      return agentWorks(team, input);
    case 'assignment':
      return followAssignment(team, input);
    case 'task':
      return withRejection(followTask(team, input), input);
    case 'set_status':
      return setStatus(team, input);
    default:
      return unreachable(input);
  }
}

/** The team that these inputs give. */
export function replay(inputs: readonly TeamInput[]): Team | undefined {
  let team: Team | undefined;
  for (const input of inputs) {
    const result = step(team, input);
    if ('state' in result) team = result.state;
  }
  return team;
}

function unchanged(team: Team): StepResult<Team> {
  return { state: team, transitions: [] };
}

function changedBy(...changes: readonly (TeamTransition | undefined)[]): StepResult<Team> {
  const transitions = changes.filter((each) => each !== undefined);
  const last = transitions.at(-1);
  assert(last !== undefined, 'a change has a transition');
  return { state: last.state, transitions };
}

type Patch = Partial<Omit<Team, 'id' | 'revision' | 'updatedAt'>>;

function transition(
  team: Team,
  name: TeamTransitionName,
  patch: Patch,
  { at, reason }: { at: Instant; reason: string },
): TeamTransition {
  const state = { ...team, ...patch, revision: team.revision + 1, updatedAt: at };
  return { name, from: team.status, to: state.status, reason, state };
}

/** A team before its first revision. It is never stored. */
function newTeam({ at, id, taskId, attempt, name, projectName, ...input }: TeamInputOf<'compose'>): Team {
  return {
    id,
    taskId,
    attempt,
    name,
    projectName,
    requestedBy: input.by === AUTOMATIC ? null : input.by,
    strategy: input.strategy,
    status: 'composing',
    deploymentStatus: 'none',
    confidence: input.confidence,
    classification: input.classification,
    members: [],
    round: null,
    missing: [],
    reason: null,
    revision: 0,
    createdAt: at,
    updatedAt: at,
  };
}

function composed(team: Team, input: Composed & { at: Instant }): TeamTransition {
  const { at, strategy, confidence, classification, missing } = input;
  const members = input.seats.map(({ fallbacks: _fallbacks, ...seat }): Member => ({
    ...seat,
    status: 'assigned',
    deploymentId: null,
    deploymentStatus: null,
    assignedAt: seat.agentId === null ? null : at,
  }));
  const patch = { strategy, confidence, classification, members, missing };
  if (missing.length > 0) {
    const reason = missing.map(({ role, reason: why }) => `${role}: ${why}`).join('; ');
    return transition(team, 'waiting', { ...patch, status: 'waiting', reason }, { at, reason });
  }
  const reason = members
    .map(({ role, agentId }) => `${role}: ${agentId?.replace(/^profile:/, '')}`)
    .join(', ');
  const round = withFallbacks(firstRound(rolesOf({ members }), input.noReviewer), input.seats);
  const started = { ...patch, status: 'composed', reason: null, round } as const;
  return transition(team, 'composed', started, { at, reason });
}

/** A team that still waits for the same agents does not change. */
function recompose(team: Team, input: TeamInputOf<'recompose'>): StepResult<Team> {
  if (team.status !== 'waiting') return unchanged(team);
  const change = composed(team, input);
  const isSame = change.name === 'waiting' && change.state.reason === team.reason;
  return isSame ? unchanged(team) : changedBy(change);
}

/** The round in which an agent should work now. Undefined while the team waits, after a result, and after its end. */
function openRound({ round, status }: Team): Round | undefined {
  const isOpen = status === 'composed' || status === 'deployed' || status === 'working';
  return isOpen && round !== null ? round : undefined;
}

function memberOf(team: Team, { role }: Round): Member {
  const member = team.members.find((one) => one.role === role);
  assert(member !== undefined, 'a round belongs to a member');
  return member;
}

/** Follows the deployment of the current round, until its agent is healthy. Those of other rounds change nothing. */
function followDeployment(team: Team, input: TeamInputOf<'deployment'>): StepResult<Team> {
  const round = openRound(team);
  if (round?.number !== input.round) return followEarlyReview(team, input);
  const member = memberOf(team, round);
  const { at, deploymentId, status } = input;
  if (input.isGivenUp) return changedBy(giveUp(team, round, input));
  if (member.status !== 'assigned') return unchanged(team);
  if (status === 'healthy') return agentStarted(team, round, { deploymentId, status: 'joined' }, at);
  // A start can fail again for lack of resources. So the round leaves the queue only when its agent runs.
  const queued = input.queued ?? (status === 'creating' ? round.queued : undefined);
  const isKnown =
    isSameQueue(round, queued) &&
    member.deploymentId === deploymentId &&
    member.deploymentStatus === status &&
    team.reason === input.reason;
  if (isKnown) return unchanged(team);
  const members = withMember(team, round, { deploymentId, deploymentStatus: status });
  const reason = `${round.role}: deployment is ${status}${input.reason === null ? '' : `: ${input.reason}`}`;
  const patch = {
    members,
    round: withQueue(round, queued),
    deploymentStatus: 'deploying',
    reason: input.reason,
  } as const;
  return changedBy(transition(team, 'changed', patch, { at, reason }));
}

/** Notes what the next round must know of a reviewer that has started early. */
function followEarlyReview(team: Team, input: TeamInputOf<'deployment' | 'agent_working'>): StepResult<Team> {
  const round = openRound(team);
  if (round?.earlyReview?.round !== input.round || !hasEarlyReview(round)) return unchanged(team);
  const hasFailed = input.kind === 'deployment' && input.isGivenUp;
  const isNew =
    (input.kind === 'agent_working' || input.status === 'healthy') && !round.earlyReview.deploymentId;
  if (!hasFailed && !isNew) return unchanged(team);
  const earlyReview = {
    round: input.round,
    ...(hasFailed ? { hasFailed } : { deploymentId: input.deploymentId }),
  };
  const reason = `the early reviewer ${hasFailed ? 'has failed' : 'is healthy'}`;
  return changedBy(
    transition(team, 'changed', { round: { ...round, earlyReview } }, { at: input.at, reason }),
  );
}

function agentWorks(team: Team, input: TeamInputOf<'agent_working'>): StepResult<Team> {
  const round = openRound(team);
  if (round?.number !== input.round) return followEarlyReview(team, input);
  if (memberOf(team, round).status === 'working') return unchanged(team);
  // An agent that works is healthy. Its event can arrive before the one of its deployment.
  return agentStarted(team, round, { deploymentId: input.deploymentId, status: 'working' }, input.at);
}

/** Another agent than the chosen one may have got the seat: the member names the agent that works. */
function followAssignment(before: Team, input: TeamInputOf<'assignment'>): StepResult<Team> {
  const round = openRound(before);
  if (round?.number !== input.round) return unchanged(before);
  const team = { ...before, members: withSeats(before, input.seats ?? []) };
  const { at, agentId, status, reason } = input;
  const member = memberOf(team, round);
  if (status === 'failed' && input.seats !== undefined) return changedBy(replaceAgent(team, round, input));
  if (status === 'failed' || status === 'cancelled') return changedBy(giveUp(team, round, input));
  if (status === 'accepted') {
    const isKnown = member.status === 'working' && memberOf(before, round).agentId === agentId;
    if (isKnown) return unchanged(before);
    return agentStarted(team, round, { agentId, deploymentId: null, status: 'working' }, at);
  }
  if (member.deploymentStatus === status && team.reason === reason && isSameQueue(round, input.queued))
    return unchanged(before);
  const members = withMember(team, round, { deploymentStatus: status, status: 'assigned' });
  const patch = {
    members,
    round: withQueue(round, input.queued),
    deploymentStatus: 'deploying',
    reason,
  } as const;
  return changedBy(transition(team, 'changed', patch, { at, reason: `${round.role}: ${reason}` }));
}

/** An agent is started instead, in a round of its own: a round has one deployment or one assignment. */
function replaceAgent(team: Team, round: Round, { at, reason }: TeamInputOf<'assignment'>): TeamTransition {
  const next = { ...following(withQueue(round), round.role), reason };
  const members = withMember(team, round, { status: 'assigned', deploymentId: null, deploymentStatus: null });
  const patch = { members, round: next, deploymentStatus: 'deploying', reason: null } as const;
  return transition(team, 'changed', patch, { at, reason: `round ${next.number}: ${reason}` });
}

function withSeats(team: Team, seats: NonNullable<TeamInputOf<'assignment'>['seats']>): Member[] {
  return team.members.map((member) => {
    const seat = seats.find(({ role }) => role === member.role);
    if (seat === undefined) return member;
    const { agentId, score, reasons } = seat;
    return { ...member, agentId, score, reasons };
  });
}

/** The first agent makes the team deployed, then working. In later rounds the team is working already. */
function agentStarted(
  before: Team,
  round: Round,
  { status, ...member }: Pick<Partial<Member>, 'agentId'> & Pick<Member, 'deploymentId' | 'status'>,
  at: Instant,
): StepResult<Team> {
  const members = withMember(before, round, { ...member, deploymentStatus: 'healthy', status });
  const patch = { members, round: withQueue(round), deploymentStatus: 'deployed', reason: null } as const;
  const healthy = { at, reason: `the agent for ${round.role} is healthy` };
  const works = { at, reason: `the agent for ${round.role} works on the task` };
  const isWorking = status === 'working';
  const isNew = memberOf(before, round).status === 'assigned';
  const joined = isNew ? transition(before, 'joined', { members }, healthy) : undefined;
  const team = joined?.state ?? before;
  switch (team.status) {
    case 'composed': {
      const deployed = transition(team, 'deployed', { ...patch, status: 'deployed' }, healthy);
      const next = isWorking
        ? transition(deployed.state, 'working', { status: 'working' }, works)
        : undefined;
      return changedBy(joined, deployed, next);
    }
    case 'deployed':
      return changedBy(joined, transition(team, 'working', { ...patch, status: 'working' }, works));
    default:
      return changedBy(joined, transition(team, 'changed', patch, isWorking ? works : healthy));
  }
}

/** No further agent works in this round. Results of earlier rounds stay: a person decides about them. Without one, the team has failed. */
function giveUp(team: Team, round: Round, input: TeamInputOf<'deployment' | 'assignment'>): TeamTransition {
  const { at, status, reason } = input;
  const isDeployment = input.kind === 'deployment';
  const deploymentId = isDeployment ? input.deploymentId : null;
  const members = withMember(team, round, { deploymentId, deploymentStatus: status });
  const what = isDeployment
    ? 'no agent could be deployed for'
    : 'no running agent has finished the work of the';
  const text = `${what} ${round.role}: ${reason ?? 'no reason was given'}`;
  if (round.hasResult) return toReview({ ...team, members }, { reason: text, feedback: round.feedback }, at);
  const failed = { ...team, members, deploymentStatus: 'failed' } as const;
  return ended(failed, 'failed', { at, reason: `${text}. ${tasks.TEAM_RETRY_HINT}` });
}

/** A result of the current round ends this round. While a person reviews, new feedback begins another one. */
function followTask(team: Team, input: TeamInputOf<'task'>): StepResult<Team> {
  const { at, result, feedback } = input;
  const round = openRound(team);
  if (round !== undefined && result?.round === round.number) {
    const taken = takeOver(team, withQueue(round), result);
    if (taken) return changedBy(follow({ ...team, ...taken }, { kind: 'round', round: taken.round }, at));
    const known = withResult(withQueue(round), result);
    const next = afterResult(known, result, { feedback, roles: rolesOf(team) });
    const begun = follow({ ...team, round: known }, next, at);
    const { round: number, deploymentId } = round.earlyReview ?? {};
    if (next.kind === 'person' || next.round.number !== number || deploymentId === undefined)
      return changedBy(begun);
    // Its own transition, because the orchestrator ends the executor on an event without a deployment.
    const members = withMember(begun.state, next.round, {
      deploymentId,
      deploymentStatus: 'healthy',
      status: 'working',
    });
    const reason = 'the agent for reviewer works on the task';
    return changedBy(
      begun,
      transition(begun.state, 'changed', { members, deploymentStatus: 'deployed' }, { at, reason }),
    );
  }
  if (round !== undefined && input.candidateRound === round.number && mayReviewEarly(team, round)) {
    const patch = { round: { ...round, earlyReview: { round: round.number + 1 } } };
    return changedBy(
      transition(team, 'changed', patch, { at, reason: 'the reviewer begins beside the checks' }),
    );
  }
  if (!rolesOf(team).includes('executor')) return unchanged(team);
  if (team.status !== 'in_review' || team.round === null || feedback <= team.round.feedback) {
    return unchanged(team);
  }
  return changedBy(follow(team, afterFeedback(team.round, feedback), at));
}

/** Notes for the track record that the pull request was closed or reopened. */
function withRejection(before: StepResult<Team>, { at, isRejected }: TeamInputOf<'task'>): StepResult<Team> {
  if (!('state' in before) || before.state.round === null || isEnded(before.state.status)) return before;
  const { isRejected: wasRejected, ...round } = before.state.round;
  if (wasRejected === isRejected) return before;
  const reason = isRejected ? 'the pull request was closed without a merge' : 'the pull request was reopened';
  const patch = { round: { ...round, ...(isRejected && { isRejected }) } };
  const noted = transition(before.state, 'changed', patch, { at, reason });
  return { state: noted.state, transitions: [...before.transitions, noted] };
}

/** A running agent gets an assignment only for the current round. */
function mayReviewEarly({ members }: Team, { number, role, review, earlyReview }: Round): boolean {
  const isStarted = members.some((one) => one.role === 'reviewer' && one.agentId?.startsWith('profile:'));
  return isStarted && role === 'executor' && review !== undefined && earlyReview?.round !== number + 1;
}

function follow(team: Team, next: Next, at: Instant): TeamTransition {
  if (next.kind === 'person') return toReview(team, next, at);
  const { round } = next;
  const members = idleMembers(team).map((member) =>
    member.role === round.role ? { ...member, deploymentId: null, deploymentStatus: null } : member,
  );
  const name = team.status === 'working' ? 'changed' : 'working';
  const patch = { status: 'working', deploymentStatus: 'deploying', members, round, reason: null } as const;
  return transition(team, name, patch, { at, reason: `round ${round.number}: ${round.reason}` });
}

/** A person decides. Until then, no agent of the team runs. */
function toReview(
  team: Team,
  { reason, feedback }: { reason: string; feedback: number },
  at: Instant,
): TeamTransition {
  const round = team.round && { ...withQueue(team.round), feedback };
  const patch = { status: 'in_review', deploymentStatus: 'removed', round, reason } as const;
  return transition(team, 'changed', { ...patch, members: idleMembers(team) }, { at, reason });
}

/** The members after a round: the orchestrator removes the agent that worked in it. */
function idleMembers(team: Team): Member[] {
  return team.members.map((member): Member => ({
    ...member,
    status: 'assigned',
    deploymentStatus: member.deploymentId === null ? null : 'removed',
  }));
}

function setStatus(team: Team, { at, status, reason }: TeamInputOf<'set_status'>): StepResult<Team> {
  if (team.status === status) return unchanged(team);
  if (isEnded(team.status)) {
    return { rejected: new CallError('failed_precondition', `The team has already ${team.status}.`) };
  }
  return changedBy(ended(team, status, { at, reason }));
}

/** Releases all seats. The members stay, so that the team shows who worked in it. */
function ended(
  team: Team,
  status: 'completed' | 'failed' | 'cancelled',
  { at, reason }: { at: Instant; reason: string },
): TeamTransition {
  const members = team.members.map((member): Member => ({ ...member, status: 'released' }));
  const hadAgents = team.deploymentStatus === 'deploying' || team.deploymentStatus === 'deployed';
  const deploymentStatus = hadAgents ? 'removed' : team.deploymentStatus;
  const round = team.round && withQueue(team.round);
  return transition(team, status, { status, reason, members, round, deploymentStatus }, { at, reason });
}

function rolesOf({ members }: Pick<Team, 'members'>): TeamRole[] {
  return members.map(({ role }) => role);
}

/** Leaves the field out instead of setting it to undefined, so that the stored round equals the computed one. */
function withQueue(before: Round, queued?: tasks.Queued): Round {
  const { queued: _, ...round } = before;
  return queued === undefined ? round : { ...round, queued };
}

function isSameQueue(round: Round, queued: tasks.Queued | undefined): boolean {
  return round.queued?.position === queued?.position && round.queued?.reason === queued?.reason;
}

function withMember(team: Team, { role }: Round, patch: Partial<Member>): Member[] {
  return team.members.map((one) => (one.role === role ? { ...one, ...patch } : one));
}
