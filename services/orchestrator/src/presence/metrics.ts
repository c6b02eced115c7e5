import { Counter, Gauge, type Registry } from '@whoosh/lifecycle/telemetry';

export class PresenceMetrics {
  readonly agentsTracked: Gauge;
  readonly claims: Counter<'verdict'>;
  readonly claimsRejected: Counter<'reason'>;

  constructor(registry: Registry) {
    this.agentsTracked = new Gauge({
      name: 'whoosh_agents_heard',
      help: 'Registered agents that this process receives StatusClaims from.',
      registers: [registry],
    });
    this.claims = new Counter({
      name: 'whoosh_status_claims_heard_total',
      help: 'StatusClaims by verdict: valid, invalid (breaks the contract), foreign (names another agent than its subject).',
      labelNames: ['verdict'],
      registers: [registry],
    });
    this.claimsRejected = new Counter({
      name: 'whoosh_status_claims_refused_total',
      help: 'Rejected StatusClaims by reason: unsigned, signature (wrong), overrun (the verifier was too slow).',
      labelNames: ['reason'],
      registers: [registry],
    });
  }
}
