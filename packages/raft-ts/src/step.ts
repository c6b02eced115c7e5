import { type Core } from './core.ts';
import { campaign, isSticky, onVoteReply, onVoteRequest } from './election.ts';
import { acceptLeader, onAppend, onHeartbeat, onSnapshot } from './follower.ts';
import { type AppendRequest, type Message, NONE } from './message.ts';
import { readAtLeader } from './read-index.ts';
import { onAppendAccepted, onAppendRejected, onHeartbeatReply } from './replication.ts';

/**
 * Why a message was ignored without effect. `not_for_me`: another receiver. `unknown_peer`: not a voter.
 * `malformed`: no correct node sends these fields. `two_leaders`: another node claims to lead the same term,
 * so a vote was lost or two clusters share their ids. `overloaded`: too many reads wait.
 */
export type StepError = 'not_for_me' | 'unknown_peer' | 'malformed' | 'two_leaders' | 'overloaded';

function entriesFollow(message: AppendRequest): boolean {
  let { prevIndex: index, prevTerm: term } = message;
  for (const entry of message.entries) {
    if (entry.index !== index + 1 || entry.term < term || entry.term > message.term) return false;
    ({ index, term } = entry);
  }
  return true;
}

function problemOf(core: Core, message: Message): StepError | undefined {
  if (message.to !== core.id) return 'not_for_me';
  if (message.from === core.id || !core.voters.includes(message.from)) return 'unknown_peer';
  if (!Number.isSafeInteger(message.term) || message.term < 1) return 'malformed';
  if (message.type === 'append' && !entriesFollow(message)) return 'malformed';
  const ofOurLog = message.type === 'appendAccepted' && message.term === core.term && core.isLeader;
  if (ofOurLog && message.index > core.log.lastIndex) return 'malformed';
  return undefined;
}

/** A message from another node. */
export function stepRemote(core: Core, message: Message): StepError | undefined {
  const problem = problemOf(core, message);
  if (problem !== undefined) return problem;
  if (message.term < core.term) answerOldTerm(core, message);
  else if (message.term === core.term || meetHigherTerm(core, message)) return dispatch(core, message);
  return undefined;
}

/** §5.1: a node that sees a higher term adopts it. Returns false if the message must be ignored. */
function meetHigherTerm(core: Core, message: Message): boolean {
  const { type } = message;
  const election = type === 'vote' || type === 'preVote';
  if (election && !message.transfer && isSticky(core)) return false;
  if (type === 'preVote' || (type === 'preVoteReply' && message.granted)) return true;
  const leads = type === 'append' || type === 'heartbeat' || type === 'snapshot';
  // Only a granted vote restarts the election timer (figure 2). Otherwise candidates with old logs and fast
  // clocks could keep all nodes that can win from campaigning.
  const elapsed = type === 'vote' && !core.isLeader ? core.electionElapsed : 0;
  core.becomeFollower(message.term, leads ? message.from : NONE);
  core.electionElapsed = elapsed;
  return true;
}

/**
 * Informs a leader of an old term about the new one. Its followers may not vote, so it could not learn the
 * term otherwise, and a node that raised its term alone could not rejoin (thesis §9.6).
 */
function answerOldTerm(core: Core, message: Message): void {
  const { type, from } = message;
  const { checkQuorum, preVote } = core.config;
  if ((type === 'append' || type === 'heartbeat') && (checkQuorum || preVote)) {
    core.sendAfterPersist({ type: 'appendAccepted', to: from, index: 0 });
  } else if (type === 'preVote') {
    core.sendAfterPersist({ type: 'preVoteReply', to: from, granted: false });
  }
}

/** Also takes the messages of this node to itself, after their data is on disk. */
export function dispatch(core: Core, message: Message): StepError | undefined {
  switch (message.type) {
    case 'vote':
    case 'preVote':
      onVoteRequest(core, message);
      return undefined;
    case 'voteReply':
    case 'preVoteReply':
      onVoteReply(core, message);
      return undefined;
    case 'append':
    case 'heartbeat':
    case 'snapshot':
      if (core.isLeader) return 'two_leaders';
      acceptLeader(core, message.from);
      if (message.type === 'append') onAppend(core, message);
      else if (message.type === 'heartbeat') onHeartbeat(core, message);
      else onSnapshot(core, message);
      return undefined;
    case 'timeoutNow':
      if (core.role === 'follower') campaign(core, 'transfer');
      return undefined;
    case 'readIndexReply':
      core.readStates.push({ context: message.context, index: message.index });
      return undefined;
    case 'appendAccepted':
    case 'appendRejected':
    case 'heartbeatReply':
    case 'readIndex':
      return core.isLeader ? dispatchToLeader(core, message) : undefined;
  }
}

function dispatchToLeader(core: Core, message: Message): StepError | undefined {
  if (message.type === 'appendAccepted') onAppendAccepted(core, message);
  else if (message.type === 'appendRejected') onAppendRejected(core, message);
  else if (message.type === 'heartbeatReply') onHeartbeatReply(core, message);
  else if (message.type === 'readIndex' && !readAtLeader(core, message.from, message.context)) {
    return 'overloaded';
  }
  return undefined;
}
