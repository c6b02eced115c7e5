/**
 * Decides what a council member does on a beat. It compares the council with what the agent has done, so a failed action is due again
 * on the next beat.
 */
import { type councils, type RequestOf } from '@whoosh/contracts';
import { type Documents, planFiles } from '@whoosh/repository-rules/plans';
import { type ArtifactKind, draft, kindsOf } from './artifacts.ts';
import { type Brief } from './brief.ts';
import { review, type Verdict } from './review.ts';
import { type Claim } from './sim-agent.ts';

export interface CouncilMemberState {
  readonly role: string;
  readonly agentId: string;
  readonly taskId: string;
  readonly brief: Brief;
  readonly seat: 'seeking' | 'held' | 'lost';
  /** Undefined before the first read. */
  readonly council: councils.CouncilView | undefined;
  /** Contents of the artifact versions that were read, by id. */
  readonly contents: ReadonlyMap<string, string>;
  /** Ids of the versions that this agent has voted on. */
  readonly voted: ReadonlySet<string>;
  /** `kind#phase#round` of the submitted artifacts. */
  readonly handedIn: ReadonlySet<string>;
  /** `answer#phase#round` of the phases that it answered. */
  readonly answered: ReadonlySet<string>;
  /** Its last StatusClaim had the state `executing`. Only then it submits artifacts. */
  readonly isExecuting: boolean;
  /** Beats since the agent began. */
  readonly age: number;
}

type Draft = Omit<RequestOf<typeof councils.addArtifact>, 'council_id'>;
type PhaseAnswer = Pick<RequestOf<typeof councils.answer>, 'round' | 'phase' | 'text'>;

export type CouncilAction =
  | { readonly type: 'hand_in'; readonly draft: Draft; readonly key: string }
  | { readonly type: 'give_up'; readonly reason: string }
  | { readonly type: 'read'; readonly artifactId: string }
  | { readonly type: 'answer'; readonly answer: PhaseAnswer; readonly key: string }
  | { readonly type: 'vote'; readonly artifactId: string; readonly verdict: Verdict };

export interface NextActions {
  readonly claim: Claim;
  readonly actions: readonly CouncilAction[];
}

/** Beats until the first draft. */
const DRAFTING_BEATS = 8;
const MEDIA_TYPES: Readonly<Record<string, string>> = {
  json: 'application/json',
  md: 'text/markdown',
  yaml: 'application/yaml',
  feature: 'text/x-gherkin',
};
const NO_CHECKOUT =
  'Simulated members cannot read the present plan, so they cannot change it. Edit its files, or configure a coding agent.';

export function nextActions(part: CouncilMemberState): NextActions {
  const { council, seat, taskId, role } = part;
  if (seat === 'lost') return { claim: { state: 'idle', notes: `the seat ${role} is taken` }, actions: [] };
  if (council === undefined || council.status === 'forming') return { claim: drafting(part), actions: [] };
  switch (council.status) {
    case 'completed':
      return { claim: { state: 'completed', task_id: taskId, progress: 1 }, actions: [] };
    case 'failed':
      return { claim: { state: 'failed', task_id: taskId, notes: noteOf(council.reason) }, actions: [] };
    case 'cancelled':
      return { claim: { state: 'idle', notes: 'the council was cancelled' }, actions: [] };
    case 'active':
      return seat === 'held' ? work(part, council) : { claim: drafting(part), actions: [] };
  }
}

function drafting({ taskId, age, role }: CouncilMemberState): Claim {
  const progress = Math.min(0.9, Math.round((age / DRAFTING_BEATS) * 100) / 100);
  return { state: 'planning', task_id: taskId, progress, notes: `reading the brief as ${role}` };
}

function work(part: CouncilMemberState, council: councils.CouncilView): NextActions {
  if ((council.plan_number ?? 1) > 1)
    return { claim: drafting(part), actions: [{ type: 'give_up', reason: NO_CHECKOUT }] };
  const due = kindsOf(part.role).flatMap((kind) => dueDraft(part, council, kind));
  if (due.length > 0) {
    const made = due.map(({ kind }) => kind).join(', ');
    return {
      claim: { state: 'executing', task_id: part.taskId, progress: 0.5, notes: `writing ${made}` },
      actions: part.isExecuting ? due.map((one) => handIn(one, council)) : [],
    };
  }
  const open = council.artifacts.filter(({ ratified }) => !ratified);
  const unread = council.artifacts.filter(({ id }) => !part.contents.has(id));
  const votes = council.round?.phase === 'vote' && isCore(part, council) ? votesOn(part, council, open) : [];
  const waiting = open.filter(({ id }) => !part.voted.has(id)).length;
  return {
    claim: {
      state: 'reviewing',
      task_id: part.taskId,
      progress: progressOf(council, waiting),
      notes: phaseOf(council),
    },
    actions: [
      ...unread.map(({ id }) => ({ type: 'read' as const, artifactId: id })),
      ...(unread.length === 0 ? answersOf(part, council, open) : []),
      ...(unread.length === 0 ? votes : []),
    ],
  };
}

function handIn(made: Draft, council: councils.CouncilView): CouncilAction {
  return { type: 'hand_in', draft: made, key: keyOf(made.kind, council) };
}

function documentsOf({ contents }: CouncilMemberState, { artifacts }: councils.CouncilView): Documents {
  return Object.fromEntries(artifacts.map(({ id, kind }) => [kind, contents.get(id)]));
}

/**
 * An artifact of this role that is missing, or that does not fit the manifest of another agent. None during a vote. A template needs no earlier
 * document, so it does not wait for its turn.
 */
function dueDraft(part: CouncilMemberState, council: councils.CouncilView, kind: ArtifactKind): Draft[] {
  if (council.round?.phase === 'vote' || part.handedIn.has(keyOf(kind, council))) return [];
  const newest = council.artifacts.find((artifact) => artifact.kind === kind);
  const documents = documentsOf(part, council);
  const content = draft(kind, part.brief, documents);
  if (newest !== undefined) {
    const isRejected = !newest.ratified && newest.votes_no + (newest.problems?.length ?? 0) > 0;
    const isRead = council.artifacts.every(({ id }) => part.contents.has(id));
    if (!isRejected || !isRead || content === documents[kind]) return [];
  }
  const path = planFiles('kickoff', { [kind]: content })[0]?.path ?? kind;
  return [{ kind, content, path, media_type: MEDIA_TYPES[path.split('.').at(-1) ?? ''] ?? 'text/plain' }];
}

function votesOn(
  part: CouncilMemberState,
  council: councils.CouncilView,
  open: readonly councils.ArtifactView[],
): CouncilAction[] {
  return open
    .filter(({ id, problems = [] }) => !part.voted.has(id) && problems.length === 0)
    .map(({ id, kind }) => ({
      type: 'vote',
      artifactId: id,
      verdict: review(kind, documentsOf(part, council)),
    }));
}

/** It answers as an outside agent of the first protocol does, so each phase lasts until a downbeat. */
function answersOf(
  part: CouncilMemberState,
  council: councils.CouncilView,
  open: readonly councils.ArtifactView[],
): CouncilAction[] {
  if (council.round === null) return [];
  const { number, phase } = council.round;
  const key = keyOf('answer', council);
  // In the first round, its artifacts are its proposal.
  const isOwed = phase !== 'propose' || (number > 1 && kindsOf(part.role).length > 0);
  if (phase === 'vote' || !isOwed || part.answered.has(key)) return [];
  const points = open.map(({ kind }) => `- ${kind}: ${review(kind, documentsOf(part, council)).reason}`);
  const text = phase === 'critique' ? points.join('\n') : 'No further change.';
  return [{ type: 'answer', answer: { round: number, phase, text: text || 'No points.' }, key }];
}

function isCore({ role, agentId }: CouncilMemberState, council: councils.CouncilView): boolean {
  return council.core_agents.some((seat) => seat.role === role && seat.agent_id === agentId);
}

function keyOf(what: ArtifactKind | 'answer', { round }: councils.CouncilView): string {
  return `${what}#${round?.phase}#${round?.number}`;
}

function progressOf(council: councils.CouncilView, waiting: number): number {
  if (council.artifacts.length === 0) return 0.5;
  const share = 1 - waiting / council.artifacts.length;
  return Math.round((0.5 + share / 2) * 100) / 100;
}

function phaseOf({ round }: councils.CouncilView): string {
  return round === null ? 'reviewing' : `round ${round.number}: ${round.phase}`;
}

const NOTE_CHARACTERS_MAX = 200;

function noteOf(reason: string | null): string {
  return (reason ?? 'the council failed').slice(0, NOTE_CHARACTERS_MAX).toWellFormed();
}
