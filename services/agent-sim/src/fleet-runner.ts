import { setTimeout as wait } from 'node:timers/promises';
import { type Beat, CLAIM_RETRY_MAX_MS, type Fleet } from '@whoosh/backbeat-sdk';
import { claimSlot } from '@whoosh/beat-rules';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { FleetSimulation, isEnd } from './domain/fleet-simulation.ts';
import { joinedAgents } from './domain/joining.ts';
import { claimBody } from './domain/claim-body.ts';
import { type Workload } from './domain/workload.ts';
import { type SimClaim } from './domain/sim-agent.ts';
import { type FleetFigures } from './fleet-figures.ts';
import { RawClaims } from './raw-claims.ts';

/** Agents whose times are this close together send their claims together. */
const SEND_INTERVAL_MS = 5;
/** After this many claims, the thread handles beats and acknowledgements first. */
const CLAIMS_PER_ROUND_MAX = 128;
/** Agents skip their claims while this many claims wait to be stored. This limits the memory of the process. */
export const CLAIMS_WAITING_MAX = 40_000;
const DRAIN_POLL_MS = 20;
const DRAIN_TIMEOUT_MS = CLAIM_RETRY_MAX_MS + 5_000;

export interface FleetRunnerOptions {
  readonly link: Fleet;
  readonly workload: Workload;
  readonly agentIds: readonly string[];
  readonly seed: number;
  /** Share of beats on which an agent sends a claim. */
  readonly rate: number;
  readonly joinStaggerMs: number;
  /** Logs the final counts. */
  readonly log?: Pick<Log, 'info'>;
  /** Called for some claims with the milliseconds until they were stored. */
  readonly onStored?: (delayMs: number) => void;
}

/** One claim in this many is timed: a histogram costs more than the claim. */
const TIMED_OF = 64;

/**
 * Runs the workload: one step of each agent per beat, spread over the first half of the beat. When the next beat begins, the
 * remaining agents take their step without sending a claim; this is counted as held.
 */
export class FleetRunner implements AsyncDisposable {
  readonly #options: FleetRunnerOptions;
  readonly #simulation: FleetSimulation;
  readonly #raw: RawClaims;
  /** Indices of the agents, in the order of their time in the beat. */
  readonly #order: readonly number[];
  readonly #slots: readonly number[];
  readonly #beganAtMs = performance.now();
  readonly #claims = { honest: 0, duplicate: 0, late: 0, lie: 0 };
  #beat: Beat | undefined;
  #cursor = 0;
  #timer: NodeJS.Timeout | undefined;
  #isEnded = false;
  #beats = 0;
  #silent = 0;
  #held = 0;
  #sent = 0;
  #stored = 0;
  #lost = 0;
  #completed = 0;
  #failed = 0;

  constructor(options: FleetRunnerOptions) {
    this.#options = options;
    this.#simulation = new FleetSimulation(options);
    this.#raw = new RawClaims(options.link);
    this.#slots = options.agentIds.map((agentId) => claimSlot(agentId));
    this.#order = options.agentIds
      .map((_, at) => at)
      .toSorted((left, right) => (this.#slots[left] ?? 0) - (this.#slots[right] ?? 0));
    this.#cursor = this.#order.length;
  }

  get figures(): FleetFigures {
    return {
      agents: this.#joined,
      beats: this.#beats,
      claims: { ...this.#claims },
      silent: this.#silent,
      held: this.#held,
      sent: this.#sent,
      stored: this.#stored,
      lost: this.#lost,
      waiting: this.#waiting,
      completed: this.#completed,
      failed: this.#failed,
    };
  }

  onBeat(beat: Beat): void {
    if (this.#isEnded) return;
    this.#skipRemaining();
    this.#beats += 1;
    this.#beat = beat;
    this.#cursor = 0;
    this.#sendDueClaims();
  }

  /** Ignores further beats. Resolves when all claims are stored or lost, or after a timeout. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isEnded = true;
    clearTimeout(this.#timer);
    const untilMs = performance.now() + DRAIN_TIMEOUT_MS;
    while (this.#waiting > 0 && performance.now() < untilMs) {
      await wait(DRAIN_POLL_MS);
    }
    this.#options.log?.info(this.figures, 'fleet ended');
  }

  get #waiting(): number {
    return this.#sent - this.#stored - this.#lost;
  }

  get #joined(): number {
    const { agentIds, joinStaggerMs } = this.#options;
    if (this.#beats === 0) return 0;
    return joinedAgents(agentIds.length, joinStaggerMs, performance.now() - this.#beganAtMs);
  }

  /** Sends the claims that are due, then sets a timer for the next ones. */
  #sendDueClaims(): void {
    clearTimeout(this.#timer);
    if (this.#isEnded || this.#beat === undefined) return;
    const position = this.#positionIn(this.#beat);
    const joined = this.#joined;
    let stepped = 0;
    while (this.#cursor < this.#order.length && stepped < CLAIMS_PER_ROUND_MAX) {
      const at = this.#order[this.#cursor] ?? 0;
      if ((this.#slots[at] ?? 0) > position) break;
      this.#cursor += 1;
      if (at >= joined) continue;
      stepped += 1;
      this.#step(at, this.#beat);
    }
    if (this.#cursor >= this.#order.length) return;
    this.#timer = setTimeout(
      () => this.#sendDueClaims(),
      stepped < CLAIMS_PER_ROUND_MAX ? SEND_INTERVAL_MS : 0,
    );
  }

  /** Position in the beat, from 0 to 1. A stored beat from before the start counts as over. */
  #positionIn(beat: Beat): number {
    const { link } = this.#options.link;
    const startMs = link.timeOf(beat.index);
    return startMs === undefined ? 1 : (link.clock.nowMs() - startMs) / (link.beatMs ?? 1);
  }

  #skipRemaining(): void {
    const joined = this.#joined;
    for (; this.#cursor < this.#order.length; this.#cursor += 1) {
      const at = this.#order[this.#cursor] ?? 0;
      if (at >= joined) continue;
      const sent = this.#simulation.step(at);
      if (sent === undefined) this.#silent += 1;
      else this.#held += 1;
    }
  }

  #step(at: number, beat: Beat): void {
    const { link, agentIds } = this.#options;
    const sent = this.#simulation.step(at);
    if (sent === undefined) this.#silent += 1;
    // The link would add the number of the next beat.
    else if (link.currentBeat()?.index !== beat.index || this.#waiting >= CLAIMS_WAITING_MAX) this.#held += 1;
    else this.#send(agentIds[at] ?? '', sent, beat);
  }

  #send(agentId: string, sent: SimClaim, beat: Beat): void {
    const { link } = this.#options;
    this.#claims[sent.way] += 1;
    this.#count(sent);
    if (sent.way === 'honest') {
      this.#track(link.emitStatusClaim(agentId, sent.claim, { immediately: true }));
      return;
    }
    const times = sent.way === 'duplicate' ? 2 : 1;
    for (const stored of this.#raw.send(agentId, claimBody(agentId, sent, beat), times)) this.#track(stored);
  }

  #track(stored: Promise<unknown>): void {
    this.#sent += 1;
    const { onStored } = this.#options;
    if (onStored !== undefined && this.#sent % TIMED_OF === 1) {
      const sentAtMs = performance.now();
      stored.then(() => onStored(performance.now() - sentAtMs)).catch(() => undefined);
    }
    stored.then(this.#onStored, this.#onLost);
  }

  // Created once, not per claim.
  readonly #onStored = (): void => void (this.#stored += 1);
  readonly #onLost = (): void => void (this.#lost += 1);

  #count(sent: SimClaim): void {
    if (!isEnd(sent)) return;
    if (sent.claim.state === 'completed') this.#completed += 1;
    else this.#failed += 1;
  }
}
