import { type Beat } from '@whoosh/backbeat-sdk';
import { type councils } from '@whoosh/contracts';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Brief } from './domain/brief.ts';
import { type CouncilAction, type CouncilMemberState, nextActions } from './domain/council-member.ts';
import { isPollDue, type LastPoll } from './domain/poll-schedule.ts';
import { isWanted, type Offer } from './domain/offered-seat.ts';
import { declined } from './domain/review.ts';
import { type Claim } from './domain/sim-agent.ts';
import { type Rest, RestError } from '@whoosh/deployed-agent';

export interface CouncilSeatOptions {
  readonly rest: Rest;
  readonly log: Log;
  readonly agentId: string;
  readonly role: string;
  readonly capabilities: readonly string[];
  readonly councilId: string;
  readonly taskId: string;
  readonly brief: Brief;
}

/** Councils announce open seats once a bar. More frequent announcements are ignored. */
const OFFER_INTERVAL_MS = 1_000;
/** Reading and then voting needs two rounds. More than three have nothing left to do. */
const ROUNDS_PER_BEAT_MAX = 3;

/** Takes part in one council over REST: claims the seat, submits artifacts, reads those of others, votes. */
export class CouncilSeat {
  readonly #options: CouncilSeatOptions;
  readonly #contents = new Map<string, string>();
  readonly #voted = new Set<string>();
  readonly #handedIn = new Set<string>();
  readonly #answered = new Set<string>();
  #seat: CouncilMemberState['seat'] = 'seeking';
  #council: councils.CouncilView | undefined;
  #lastPoll: LastPoll | undefined;
  #seekAgainAtMs = 0;
  #answerAgainAtMs = 0;
  #isUnfit = false;
  #firstBeat: number | undefined;
  #age = 0;
  #isExecuting = false;
  #working: Promise<void> = Promise.resolve();
  #isBusy = false;

  constructor(options: CouncilSeatOptions) {
    this.#options = options;
  }

  /** Returns the claim for this beat. The work runs in the background, one action at a time. */
  onBeat(beat: Beat): Claim {
    this.#firstBeat ??= beat.index;
    this.#age = beat.index - this.#firstBeat;
    const { claim } = nextActions(this.#state());
    this.#isExecuting = claim.state === 'executing';
    this.#begin(() => this.#work(beat));
    return claim;
  }

  /** Claims the agent's seat when it is announced as open, even if an earlier claim was rejected. */
  offered(offer: Offer): void {
    const { councilId, role } = this.#options;
    const nowMs = performance.now();
    const isUnfit = this.#isUnfit;
    if (nowMs < this.#answerAgainAtMs || !isWanted(offer, { councilId, role, seat: this.#seat, isUnfit }))
      return;
    this.#answerAgainAtMs = nowMs + OFFER_INTERVAL_MS;
    this.#seat = 'seeking';
    this.#seekAgainAtMs = 0;
    this.#begin(() => this.#attempt(() => this.#seek()));
  }

  /** The claim that an agent sends before it stops. */
  finalClaim(): Claim {
    const { claim } = nextActions(this.#state());
    const isDone = claim.state === 'completed' || claim.state === 'failed';
    return isDone ? claim : { state: 'idle', notes: 'stopped' };
  }

  /** Resolves when no request is running. */
  async settled(): Promise<void> {
    await this.#working;
  }

  #state(): CouncilMemberState {
    const { role, agentId, taskId, brief } = this.#options;
    return {
      role,
      agentId,
      taskId,
      brief,
      seat: this.#seat,
      council: this.#council,
      contents: this.#contents,
      voted: this.#voted,
      handedIn: this.#handedIn,
      answered: this.#answered,
      isExecuting: this.#isExecuting,
      age: this.#age,
    };
  }

  /** Starts the work, unless other work is still running. The next beat tries again. */
  #begin(work: () => Promise<void>): void {
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.#working = work().finally(() => {
      this.#isBusy = false;
    });
  }

  async #work(beat: Beat): Promise<void> {
    await this.#attempt(async () => {
      if (this.#seat === 'seeking') await this.#seek();
      const isTime = isPollDue(beat, this.#lastPoll, this.#council, performance.now());
      if (isTime && this.#seat !== 'lost') await this.#poll(beat);
      for (let round = 0; round < ROUNDS_PER_BEAT_MAX && this.#council !== undefined; round += 1) {
        const { actions } = nextActions(this.#state());
        if (actions.length === 0) return;
        for (const action of actions) await this.#take(action);
        if (actions.some(({ type }) => type === 'hand_in')) await this.#poll(beat);
      }
    });
  }

  async #attempt(action: () => Promise<void>): Promise<void> {
    try {
      await action();
    } catch (cause) {
      const { role, agentId: agent } = this.#options;
      this.#options.log.warn({ err: cause, role, agent }, 'council request failed, retrying on a later beat');
    }
  }

  async #poll(beat: Beat): Promise<void> {
    this.#lastPoll = { atMs: performance.now(), atBeat: beat.index };
    this.#council = await this.#options.rest.council(this.#options.councilId);
  }

  async #seek(): Promise<void> {
    if (performance.now() < this.#seekAgainAtMs) return;
    const { rest, log, councilId, agentId, role, capabilities } = this.#options;
    try {
      this.#council = await rest.claimSeat(councilId, {
        agent_id: agentId,
        role,
        capabilities: [...capabilities],
      });
      this.#seat = 'held';
      log.info({ role, agent: agentId, council: councilId }, 'seat claimed');
    } catch (cause) {
      if (!(cause instanceof RestError)) throw cause;
      this.#onRejected(cause);
    }
  }

  #onRejected(error: RestError): void {
    const { log, role, agentId } = this.#options;
    const { reserved_until: reservedUntil, agent_id: holder } = error.details;
    if (error.code === 'taken' && holder === agentId) {
      this.#seat = 'held';
      return;
    }
    if (error.isRetryable || error.code === 'not_found') {
      this.#seekAgainAtMs = performance.now() + (error.retryAfterMs ?? 0);
      return;
    }
    if (typeof reservedUntil === 'string') {
      // Reserved for another agent. Afterwards any qualified agent may claim it.
      this.#seekAgainAtMs = performance.now() + Math.max(0, Date.parse(reservedUntil) - Date.now());
      return;
    }
    this.#seat = 'lost';
    this.#isUnfit = error.code === 'not_qualified';
    log.warn({ err: error, role, agent: agentId, holder }, 'seat claim rejected');
  }

  /** One member answers what people have said. Without the monitor, their points stay open. */
  async #declinePoints(): Promise<councils.PointAnswer[]> {
    const { rest, taskId, role } = this.#options;
    if (role !== 'product-manager' || this.#council?.turn === undefined) return [];
    const input = await rest.planningInput(taskId).catch(() => undefined);
    return declined(input?.points ?? []);
  }

  async #take(action: CouncilAction): Promise<void> {
    const { rest, councilId } = this.#options;
    try {
      switch (action.type) {
        case 'hand_in': {
          await rest.addArtifact(councilId, action.draft);
          this.#handedIn.add(action.key);
          return;
        }
        case 'give_up': {
          this.#council = await rest.reportFailure(councilId, action.reason);
          return;
        }
        case 'read': {
          const { content } = await rest.artifact(councilId, action.artifactId);
          this.#contents.set(action.artifactId, content);
          return;
        }
        case 'answer': {
          const points = action.answer.phase === 'critique' ? await this.#declinePoints() : [];
          this.#council = await rest.answer(councilId, {
            ...action.answer,
            ...(points.length > 0 && { points }),
          });
          this.#answered.add(action.key);
          return;
        }
        case 'vote': {
          const { artifactId: artifact_id, verdict } = action;
          await rest.vote(councilId, { artifact_id, ...verdict });
          this.#voted.add(artifact_id);
        }
      }
    } catch (cause) {
      // This agent voted before it was restarted. The vote counts.
      if (action.type === 'vote' && cause instanceof RestError && cause.code === 'taken') {
        this.#voted.add(action.artifactId);
        return;
      }
      throw cause;
    }
  }
}
