import { MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';
import { INVALID_MESSAGE_REASONS, type InvalidMessageKind, INVALID_REASONS } from './domain/entry.ts';

export const SLOS = ['rollup', 'drift'] as const;

/** All metrics of reverb. */
export class ReverbMetrics extends MetricGroup {
  readonly agentsReporting = this.gauge(
    'backbeat_reverb_agents_reporting',
    'Agents with a valid claim in the last closed window.',
  );
  readonly onTimeReviews = this.gauge(
    'backbeat_reverb_on_time_reviews',
    'Reviews that were on time in the last closed window.',
  );
  readonly windowsCompleted = this.counter(
    'backbeat_reverb_windows_completed_total',
    'Windows whose report is stored.',
  );
  readonly windowProcessing = this.histogram(
    'backbeat_reverb_window_processing_seconds',
    'Time to create the report of one window.',
    // 10,000 agents take some milliseconds, 100,000 some tens.
    [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5],
  );
  readonly claimsProcessed = this.counter(
    'backbeat_reverb_claims_processed_total',
    'Claims read, valid or not.',
  );
  readonly claimsInvalid = this.counter(
    'backbeat_reverb_claims_invalid_total',
    'Claims that do not count, by reason.',
    ['reason'],
  );
  readonly claimsLate = this.counter(
    'backbeat_reverb_claims_late_total',
    'Claims stored after their window was closed.',
  );
  readonly messagesInvalid = this.counter(
    'backbeat_reverb_messages_invalid_total',
    'Ignored rotations, markers, checkpoints, beats and stored reports, by kind and reason.',
    ['kind', 'reason'],
  );
  /** @deprecated Use `claimsInvalid` and `messagesInvalid`. */
  readonly deadLetters = this.counter(
    'backbeat_reverb_dead_letters_total',
    'Deprecated. Invalid messages of the claims stream. None is kept as a dead letter, so all count as over_budget.',
    ['result'],
  );
  readonly reportDelay = this.histogram(
    'backbeat_reverb_report_delay_seconds',
    'From the downbeat that ends a window to its report in the stream.',
    // The grace period alone is up to half a second. A beat at the default tempo is 30 s.
    [0.05, 0.1, 0.15, 0.2, 0.3, 0.5, 0.6, 0.75, 1, 2, 5, 30],
  );
  readonly claimLag = this.histogram(
    'backbeat_reverb_claim_lag_seconds',
    'Age of a claim when it was counted, sampled; by the clocks of broker and reverb.',
    [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 30],
  );
  readonly streamLag = this.gauge(
    'backbeat_reverb_stream_lag_messages',
    'Messages of the claims stream that were not read yet.',
  );
  readonly rebuilds = this.counter(
    'backbeat_reverb_rebuilds_total',
    'Times the windows were read again from a checkpoint.',
  );
  readonly sloMet = this.gauge('backbeat_slo_met', '1 when the objective was met over five minutes.', [
    'slo',
  ]);

  constructor(registry: Registry) {
    super(registry);
    // Creates every series at start, so that the first event is visible as an increase.
    for (const reason of INVALID_REASONS) this.claimsInvalid.inc({ reason }, 0);
    for (const kind of Object.keys(INVALID_MESSAGE_REASONS) as InvalidMessageKind[])
      for (const reason of INVALID_MESSAGE_REASONS[kind]) this.messagesInvalid.inc({ kind, reason }, 0);
    for (const result of ['kept', 'over_budget', 'failed']) this.deadLetters.inc({ result }, 0);
    for (const slo of SLOS) this.sloMet.set({ slo }, 1);
  }
}
