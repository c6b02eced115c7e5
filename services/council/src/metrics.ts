import { councils } from '@whoosh/contracts';
import { Counter, Gauge, Histogram, type Registry } from '@whoosh/lifecycle/telemetry';
import { type CouncilTransition } from './domain/transitions.ts';
import { type Council } from './domain/council.ts';

const CLAIM_OUTCOMES = ['accepted', 'taken', 'not_qualified', 'unavailable', 'refused'] as const;
export type ClaimOutcome = (typeof CLAIM_OUTCOMES)[number];

/** The metrics of the council service. */
export class CouncilMetrics {
  readonly #statesTotal: Counter<'status'>;
  readonly #claimsTotal: Counter<'outcome'>;
  readonly #artifactsTotal: Counter<'kind'>;
  readonly #votesTotal: Counter<'vote'>;
  readonly #roundsTotal: Counter<'outcome'>;
  readonly #formationSeconds: Histogram;
  readonly #durationSeconds: Histogram;
  readonly opportunitiesTotal: Counter<'way'>;
  readonly documentsForwarded: Counter<'result'>;
  readonly running: Gauge<'status'>;
  readonly pacedLocally: Gauge;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#statesTotal = new Counter({
      name: 'whoosh_council_states_total',
      help: 'Councils that reached each status.',
      labelNames: ['status'],
      registers,
    });
    this.#claimsTotal = new Counter({
      name: 'whoosh_council_role_claims_total',
      help: 'Claims of seats, by their outcome.',
      labelNames: ['outcome'],
      registers,
    });
    this.#artifactsTotal = new Counter({
      name: 'whoosh_council_artifacts_total',
      help: 'Stored versions of artifacts.',
      labelNames: ['kind'],
      registers,
    });
    this.#votesTotal = new Counter({
      name: 'whoosh_council_votes_total',
      help: 'Votes. `missing` counts core seats that did not vote before the end of the phase.',
      labelNames: ['vote'],
      registers,
    });
    this.#roundsTotal = new Counter({
      name: 'whoosh_council_rounds_total',
      help: 'Finished rounds, by their outcome.',
      labelNames: ['outcome'],
      registers,
    });
    this.documentsForwarded = new Counter({
      name: 'whoosh_council_documents_forwarded_total',
      help: 'Attempts to send a document to another SLURP server: stored, rejected, failed or unavailable.',
      labelNames: ['result'],
      registers,
    });
    this.#formationSeconds = new Histogram({
      name: 'whoosh_council_formation_seconds',
      help: 'Time until agents hold all core seats of a new council.',
      // Agents that run as processes need a few seconds. The deadline for seats is two minutes or more.
      buckets: [1, 2, 5, 10, 20, 40, 80, 120, 300, 600],
      registers,
    });
    this.#durationSeconds = new Histogram({
      name: 'whoosh_council_duration_seconds',
      help: 'Time from the start of a council to its end.',
      // Four bars at a high tempo take seconds, three rounds at a low tempo take hours.
      buckets: [5, 15, 60, 300, 900, 3_600, 10_800],
      registers,
    });
    this.opportunitiesTotal = new Counter({
      name: 'whoosh_council_opportunities_total',
      help: 'Sent offers of seats, including repeated ones, by transport.',
      labelNames: ['way'],
      registers,
    });
    this.running = new Gauge({
      name: 'whoosh_council_live',
      help: 'Forming and active councils.',
      labelNames: ['status'],
      registers,
    });
    this.pacedLocally = new Gauge({
      name: 'whoosh_council_paced_locally',
      help: '1 while rounds follow the local grid because there is no pulse, otherwise 0.',
      registers,
    });
    this.#beginAtZero();
  }

  claimed(outcome: ClaimOutcome): void {
    this.#claimsTotal.inc({ outcome });
  }

  changed({ name, state: council, from }: CouncilTransition): void {
    const { status } = council;
    if (from !== status) this.#statesTotal.inc({ status });
    const ageSeconds = (council.updatedAt - council.createdAt) / 1_000;
    if (name === 'active') this.#formationSeconds.observe(ageSeconds);
    if (name === 'artifact_added') this.#artifactsTotal.inc({ kind: council.artifacts.at(-1)?.kind ?? '' });
    if (name === 'vote_cast') this.#votesTotal.inc({ vote: council.votes.at(-1)?.vote ?? '' });
    if (name === 'round_closed') this.#roundClosed(council);
    if (name === 'completed' || name === 'failed') this.#durationSeconds.observe(ageSeconds);
  }

  setRunning(counts: readonly { status: string; count: number }[]): void {
    for (const status of ['forming', 'active']) {
      this.running.set({ status }, counts.find((one) => one.status === status)?.count ?? 0);
    }
  }

  #roundClosed(council: Council): void {
    const outcome = council.rounds.findLast((round) => round.outcome !== null)?.outcome;
    if (outcome) this.#roundsTotal.inc({ outcome });
    // Missing votes are stored with the time at which the round ended.
    const missing = council.votes.filter(
      ({ castAt, isMissing }) => castAt === council.updatedAt && isMissing,
    );
    this.#votesTotal.inc({ vote: 'missing' }, missing.length);
  }

  // Each series starts at 0. Otherwise `rate()` misses its first event.
  #beginAtZero(): void {
    for (const status of councils.COUNCIL_STATUSES) this.#statesTotal.inc({ status }, 0);
    for (const outcome of CLAIM_OUTCOMES) this.#claimsTotal.inc({ outcome }, 0);
    for (const kind of councils.ARTIFACT_KINDS) this.#artifactsTotal.inc({ kind }, 0);
    for (const vote of ['yes', 'no', 'missing']) this.#votesTotal.inc({ vote }, 0);
    for (const outcome of ['ratified', 'revise', 'not_ratified']) this.#roundsTotal.inc({ outcome }, 0);
    for (const way of ['bus', 'http', 'http_failed', 'http_forbidden'])
      this.opportunitiesTotal.inc({ way }, 0);
    this.setRunning([]);
    this.pacedLocally.set(0);
  }
}
