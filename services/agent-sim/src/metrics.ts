import { MetricGroup } from '@whoosh/lifecycle/telemetry';

/** Metrics of a single agent and of a fleet. */
export class SimMetrics extends MetricGroup {
  readonly agents = this.gauge('agent_sim_agents', 'Agents that have started.');
  readonly beats = this.counter('agent_sim_beats_total', 'Beats that were handled.');
  readonly claims = this.counter(
    'agent_sim_claims_total',
    'StatusClaims by kind: honest, duplicate, late, lie.',
    ['way'],
  );
  readonly lost = this.counter(
    'agent_sim_claims_lost_total',
    'StatusClaims that could not be stored in time.',
  );
  readonly tasks = this.counter('agent_sim_tasks_total', 'Finished tasks by result: completed, failed.', [
    'result',
  ]);
  readonly requests = this.counter(
    'agent_sim_requests_total',
    'REST requests by result: ok, refused, away.',
    ['result'],
  );
}
