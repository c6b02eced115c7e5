import { councils } from '@whoosh/contracts';
import { MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';
import { type CouncilTransition } from './domain/transitions.ts';
import { type Council } from './domain/council.ts';

const CLAIM_OUTCOMES = ['accepted', 'taken', 'not_qualified', 'unavailable', 'refused'] as const;
export type ClaimOutcome = (typeof CLAIM_OUTCOMES)[number];

/** The metrics of the council service. */
export class CouncilMetrics extends MetricGroup {
  readonly #statesTotal = this.counter('whoosh_council_states_total', 'Councils that reached each status.', [
    'status',
  ]);
  readonly #claimsTotal = this.counter(
    'whoosh_council_role_claims_total',
    'Claims of seats, by their outcome.',
    ['outcome'],
  );
  readonly #artifactsTotal = this.counter('whoosh_council_artifacts_total', 'Stored versions of artifacts.', [
    'kind',
  ]);
  readonly #votesTotal = this.counter(
    'whoosh_council_votes_total',
    'Votes. `missing` counts core seats that did not vote before the end of the phase.',
    ['vote'],
  );
  readonly #roundsTotal = this.counter('whoosh_council_rounds_total', 'Finished rounds, by their outcome.', [
    'outcome',
  ]);
  readonly #formationSeconds = this.histogram(
    'whoosh_council_formation_seconds',
    'Time until agents hold all core seats of a new council.',
    // Agents that run as processes need a few seconds. The deadline for seats is two minutes or more.
    [1, 2, 5, 10, 20, 40, 80, 120, 300, 600],
  );
  readonly #durationSeconds = this.histogram(
    'whoosh_council_duration_seconds',
    'Time from the start of a council to its end.',
    // Four bars at a high tempo take seconds, three rounds at a low tempo take hours.
    [5, 15, 60, 300, 900, 3_600, 10_800],
  );
  readonly opportunitiesTotal = this.counter(
    'whoosh_council_opportunities_total',
    'Sent offers of seats, including repeated ones, by transport.',
    ['way'],
  );
  readonly documentsForwarded = this.counter(
    'whoosh_council_documents_forwarded_total',
    'Attempts to send a document to another SLURP server: stored, rejected, failed or unavailable.',
    ['result'],
  );
  readonly running = this.gauge('whoosh_council_live', 'Forming and active councils.', ['status']);
  readonly pacedLocally = this.gauge(
    'whoosh_council_paced_locally',
    '1 while rounds follow the local grid because there is no pulse, otherwise 0.',
  );

  constructor(registry: Registry) {
    super(registry);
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
