import { type councils } from '@whoosh/contracts';
import { saysNoObjection } from '@whoosh/contracts/sentences';
import { type AgentSession, RestError } from '@whoosh/deployed-agent';
import { type Documents } from '@whoosh/repository-rules/plans';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Activity } from '../status/domain/activity.ts';
import {
  type Assignment,
  holdsSeat,
  isCritic,
  isVoter,
  nextAssignment,
  unjudgedVersions,
} from './domain/assignment.ts';
import { type ArtifactKind, artifactOf, authorOf } from './domain/documents.ts';
import { hasDrafterVote } from './domain/drafts.ts';
import { phaseAnswer, type Vote } from './domain/member-answer.ts';
import { mayAsk } from './domain/prompts.ts';
import { owedReviewItems } from './domain/review-items.ts';
import { withRetry } from '../with-retry.ts';
import { type Input, readInput } from './planning-input.ts';
import { type PollTimer } from '../poll-timer.ts';
import { takeTurn, type Turn, type TurnResult } from './take-turn.ts';
import { MemberSession, type MemberWorkplace } from './member-session.ts';

export interface CouncilMemberOptions {
  readonly councilId: string;
  readonly session: Pick<AgentSession, 'agentId' | 'role' | 'capabilities' | 'rest' | 'taskId'>;
  readonly polls: Pick<PollTimer, 'next'>;
  readonly openWorkplace: (input: Input) => Promise<MemberWorkplace>;
  readonly report: (activity: Activity) => void;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/** A council without a change for this time is polled slowly, as during a long turn or a question. */
const QUIET_AFTER_MS = 60_000;
const NO_CHANGE: TurnResult = { text: 'No change.', votes: [], points: [], documents: {} };
const NOT_ASKED = 'No change needs my review.';

/** Holds one seat of a council: on its turn, it lets the coding agent do what the phase asks for, and submits it. */
export class CouncilMember {
  readonly #options: CouncilMemberOptions;
  /** A turn is paid for once, also when the council has not accepted its result. */
  readonly #taken = new Set<string>();
  /** The votes that the council does not take yet, by the id of their version. An earlier council service takes them only in the phase `vote`. */
  readonly #early = new Map<string, Vote>();
  readonly #contents = new Map<string, string>();
  readonly #session = new MemberSession();
  #wantsSlot = false;

  constructor(options: CouncilMemberOptions) {
    this.#options = options;
  }

  /** Resolves when the council has ended. */
  async run(): Promise<void> {
    const { councilId, session, polls, report, signal, log } = this.#options;
    const { rest, role, agentId } = session;
    try {
      for (;;) {
        const council = await this.#request(() => rest.council(councilId));
        if (council.status !== 'forming' && council.status !== 'active') {
          log.info({ council: councilId, status: council.status }, 'council ended');
          return;
        }
        const isSeated = holdsSeat(council, role, agentId);
        const step = isSeated ? await this.#work(council) : await this.#claimSeat();
        if (step !== 'queued') await this.#setSlot(false);
        if (step === 'done') continue;
        const phase = council.round?.phase;
        const state = phase === 'critique' || phase === 'vote' ? 'reviewing' : 'planning';
        report({ state, notes: step === 'queued' ? 'waits for a free slot' : waitingNote(council) });
        const isOwnTurn = council.turn?.includes(role) ?? true;
        const isQuiet = Date.now() - Date.parse(council.updated_at) > QUIET_AFTER_MS;
        await polls.next(signal, isSeated && !isOwnTurn && !isQuiet ? 'quick' : 'slow');
      }
    } finally {
      if (!signal.aborted) await this.#setSlot(false);
    }
  }

  /** A rejected claim is repeated: a reservation for another agent can expire. */
  async #claimSeat(): Promise<'done' | 'waits'> {
    const { councilId, session, log } = this.#options;
    const { rest, role, agentId, capabilities } = session;
    try {
      const seat = { agent_id: agentId, role, capabilities: [...capabilities] };
      await this.#request(() => rest.claimSeat(councilId, seat));
      log.info({ role, agent: agentId, council: councilId }, 'seat claimed');
      return 'done';
    } catch (cause) {
      if (!(cause instanceof RestError)) throw cause;
      log.info({ err: cause, role, agent: agentId }, 'seat claim rejected');
      return 'waits';
    }
  }

  async #work(council: councils.CouncilWithRoles): Promise<'done' | 'waits' | 'queued'> {
    const { councilId, session, openWorkplace, signal, log } = this.#options;
    const { rest, role } = session;
    const due = nextAssignment(council, role);
    const assignment = due?.phase === 'vote' ? await this.#castEarlyVotes(council, due) : due;
    if (assignment === undefined) return 'waits';
    if (this.#wantsSlot && !(await this.#setSlot(true))) return 'queued';
    const { phase, round, kinds } = assignment;
    const { items: answers } = await this.#request(() => rest.answers(councilId));
    const own = answers.filter((one) => one.round === round && one.phase === phase && one.role === role);
    if (council.turn === undefined && own.length > 0) return 'waits';
    const input = await readInput(session, council, signal, log);
    if (input === undefined || (phase === 'propose' && input.question?.state === 'open')) return 'waits';
    // The first author writes again after a reply, also when the council learns of the reply only after its answer.
    const key = `${phase} ${round} ${input.question?.state === 'answered'} ${own.length} ${phase === 'vote' ? kinds.join() : ''}`;
    if (this.#taken.has(key)) return 'waits';
    const whole = { assignment, council, role, input, answers, artifacts: await this.#readContents(council) };
    const { turn, isNeeded, early } = this.#narrow(whole);
    let result: TurnResult =
      phase === 'critique' ? { ...NO_CHANGE, text: NOT_ASKED, isPass: true } : NO_CHANGE;
    if (isNeeded) {
      if (!(await this.#setSlot(true))) return 'queued';
      log.info({ phase, round }, 'turn begun');
      await using workplace = await openWorkplace(input);
      result = await takeTurn(workplace, this.#session, turn);
    }
    // Without votes, the text of a critique counts as an objection. The early votes then follow in the phase vote.
    const isText = result.votes.length === 0 && result.isPass !== true;
    const kept = isText
      ? []
      : early.filter(({ artifact }) => !result.votes.some((vote) => vote.artifact === artifact));
    await this.#submit(turn, { ...result, votes: [...kept, ...result.votes] });
    this.#taken.add(key);
    return 'done';
  }

  /** The critique of a further council covers only the changes that the member has not voted on as an author. */
  #narrow(turn: Turn): { turn: Turn; isNeeded: boolean; early: Vote[] } {
    const { assignment, council, role, input, answers } = turn;
    if (assignment.phase !== 'critique' || input.plan_number === 1)
      return { turn, isNeeded: needsAgent(turn), early: [] };
    const versions = unjudgedVersions(council, role);
    const kinds = versions
      .filter((one) => !this.#early.has(one.id) && !hasDrafterVote(one, answers))
      .map(({ kind }) => kind);
    // A point that was passed on gets the turn of its author in the phase revise.
    const isAsked = answers.some(({ objects_to: named = [] }) =>
      named.some((kind) => authorOf(kind) === role),
    );
    const hasPoint =
      !isAsked && owedReviewItems(input.points, answers, { role, folder: input.folder }).length > 0;
    return {
      turn: { ...turn, assignment: { ...assignment, kinds } },
      isNeeded: hasPoint || isCritic(council, role, kinds),
      early: versions.flatMap(({ id }) => this.#early.get(id) ?? []),
    };
  }

  /** Returns what is left for the coding agent. */
  async #castEarlyVotes(council: councils.CouncilView, due: Assignment): Promise<Assignment | undefined> {
    const left: ArtifactKind[] = [];
    for (const { id, kind } of council.artifacts.filter((artifact) => due.kinds.includes(artifact.kind))) {
      const early = this.#early.get(id);
      if (early?.vote === 'yes') await this.#vote(id, early);
      else left.push(kind);
    }
    return left.length === 0 ? undefined : { ...due, kinds: left };
  }

  /** What ends the turn comes last, so that the next member finds everything. */
  async #submit(turn: Turn, result: TurnResult): Promise<void> {
    const { rest, taskId, role } = this.#options.session;
    const { assignment, council, input } = turn;
    const { question, documents, votes } = result;
    if (question !== undefined && mayAsk(turn))
      await this.#unlessLate(() => rest.askQuestion(taskId, question));
    // The first versions of an author end its turn, and the next author decides by the answer whether it needs its agent.
    const answersFirst = input.plan_number > 1 && assignment.phase === 'propose' && assignment.round === 1;
    if (answersFirst) await this.#answer(turn, result);
    const versions = new Map(council.artifacts.map(({ kind, id }) => [kind, id]));
    for (const kind of assignment.kinds) {
      const content = documents[kind];
      const added = content === undefined ? undefined : await this.#addArtifact(turn, kind, content);
      if (added !== undefined) versions.set(kind, added.id);
    }
    for (const vote of isVoter(council, role) ? votes : []) {
      const id = versions.get(vote.artifact);
      if (id === undefined) continue;
      if (assignment.phase === 'propose' || (council.turn === undefined && assignment.phase !== 'vote'))
        this.#early.set(id, vote);
      else await this.#vote(id, vote);
    }
    if (!answersFirst) await this.#answer(turn, result);
  }

  async #answer({ assignment, council, input }: Turn, result: TurnResult): Promise<void> {
    const {
      councilId,
      session: { rest },
    } = this.#options;
    const { phase, round } = assignment;
    if (phase === 'vote') return;
    const { text, ...more } = phaseAnswer(phase, result, input.points);
    const answer = async ([fields, ...older]: readonly object[]): Promise<unknown> =>
      await this.#unlessLate(() => rest.answer(councilId, { round, phase, text, ...fields })).catch(
        (cause: unknown) => {
          if (cause instanceof RestError && cause.code === 'invalid_argument' && older.length > 0)
            return answer(older);
          throw cause;
        },
      );
    // A council service or a gateway of an earlier version rejects the fields that it does not know.
    const withoutDraft = result.draft ? [{ ...more, draft: undefined }] : [];
    await answer(council.turn === undefined ? [{}] : [more, ...withoutDraft, {}]);
  }

  async #addArtifact(
    turn: Turn,
    kind: ArtifactKind,
    content: string,
  ): Promise<councils.ArtifactView | undefined> {
    const { councilId, session } = this.#options;
    const artifact = artifactOf(turn.input.folder, kind, content);
    const added = await this.#unlessLate(() => session.rest.addArtifact(councilId, artifact));
    const newest = turn.council.artifacts.find((one) => one.kind === kind)?.version ?? 0;
    // The content of an earlier version adds none, so going back to it needs a difference.
    return added !== undefined && added.version < newest
      ? await this.#addArtifact(turn, kind, `${content}\n`)
      : added;
  }

  async #vote(id: string, { vote, reason }: Vote): Promise<void> {
    const { councilId, session } = this.#options;
    await this.#unlessLate(() =>
      session.rest.vote(councilId, { artifact_id: id, vote, ...(reason && { reason }) }),
    );
  }

  /** Only a member that works counts in the limit of agents. A gateway of an earlier version has no slots. */
  async #setSlot(wanted: boolean): Promise<boolean> {
    const { rest, agentId } = this.#options.session;
    if (!wanted && !this.#wantsSlot) return false;
    this.#wantsSlot = wanted;
    return await this.#request(() => rest.requestSlot(agentId, wanted)).catch((cause: unknown) => {
      if (cause instanceof RestError && cause.status === 404) return true;
      throw cause;
    });
  }

  /** The newest version of each artifact. Versions never change, so each is read once. */
  async #readContents(council: councils.CouncilView): Promise<Documents> {
    const { councilId, session } = this.#options;
    const newest: Partial<Record<ArtifactKind, string>> = {};
    for (const { id, kind } of council.artifacts) {
      const content =
        this.#contents.get(id) ?? (await this.#request(() => session.rest.artifact(councilId, id))).content;
      this.#contents.set(id, content);
      newest[kind] = content;
    }
    return newest;
  }

  /** The phase can end while the agent works, and a vote from before a restart counts. The next look at the council shows what to do. */
  async #unlessLate<Reply>(request: () => Promise<Reply>): Promise<Reply | undefined> {
    try {
      return await this.#request(request);
    } catch (cause) {
      const isLate =
        cause instanceof RestError && (cause.code === 'failed_precondition' || cause.code === 'taken');
      if (!isLate) throw cause;
      this.#options.log.info({ err: cause }, 'the council did not need this any more');
      return undefined;
    }
  }

  #request<Reply>(request: () => Promise<Reply>): Promise<Reply> {
    const { signal, log } = this.#options;
    return withRetry(request, signal, log);
  }
}

/** A council service of an earlier version asks each author to revise, also without a point. */
function needsAgent({ assignment, council, answers, artifacts }: Turn): boolean {
  const { phase, round, kinds } = assignment;
  if (phase !== 'revise' || council.turn !== undefined) return kinds.length > 0;
  const critiques = answers.filter((one) => one.round === round && one.phase === 'critique');
  return critiques.some(({ text }) => !saysNoObjection(text)) || kinds.some((kind) => !(kind in artifacts));
}

function waitingNote({ round }: councils.CouncilView): string {
  return round === null ? 'waits for the other members' : `round ${round.number}: ${round.phase}`;
}
