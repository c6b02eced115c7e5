import { type Deployment } from './deployments/domain/deployment.ts';
import { type ScalingOperation } from './scaling/domain/operation.ts';
import { Counter, Gauge, Histogram, type Registry } from '@whoosh/telemetry';

export class OrchestratorMetrics {
  readonly deployments: Counter<'result'>;
  readonly deploymentSeconds: Histogram;
  readonly agentTransitions: Counter<'to'>;
  readonly agentsTracked: Gauge;
  readonly claims: Counter<'verdict'>;
  readonly claimsRefused: Counter<'reason'>;
  readonly passes: Counter<'result'>;
  readonly passSeconds: Histogram;
  readonly steps: Counter<'step'>;
  readonly waves: Counter<'result'>;
  readonly waveSeconds: Histogram;
  readonly assignments: Counter<'to'>;

  constructor(registry: Registry) {
    const registers = [registry];
    this.deployments = new Counter({
      name: 'whoosh_agent_deployments_total',
      help: 'Deployments by result: healthy, failed (one attempt), removed.',
      labelNames: ['result'],
      registers,
    });
    this.deploymentSeconds = new Histogram({
      name: 'whoosh_deployment_seconds',
      help: 'From storing a deployment to the first StatusClaim of its agent.',
      // A process takes about a second, a container several, an image that must be pulled a minute.
      buckets: [0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300],
      registers,
    });
    this.agentTransitions = new Counter({
      name: 'whoosh_agent_transitions_total',
      help: 'Events of agents: registered, online, stale, offline.',
      labelNames: ['to'],
      registers,
    });
    this.agentsTracked = new Gauge({
      name: 'whoosh_agents_heard',
      help: 'Registered agents that this process receives StatusClaims from.',
      registers,
    });
    this.claims = new Counter({
      name: 'whoosh_status_claims_heard_total',
      help: 'StatusClaims by verdict: valid, invalid (breaks the contract), foreign (names another agent than its subject).',
      labelNames: ['verdict'],
      registers,
    });
    this.claimsRefused = new Counter({
      name: 'whoosh_status_claims_refused_total',
      help: 'Rejected StatusClaims by reason: unsigned, signature (wrong), overrun (the verifier was too slow).',
      labelNames: ['reason'],
      registers,
    });
    this.passes = new Counter({
      name: 'whoosh_reconciler_passes_total',
      help: 'Comparisons of deployments with running agents, by result: ok, failed.',
      labelNames: ['result'],
      registers,
    });
    this.passSeconds = new Histogram({
      name: 'whoosh_reconciler_pass_seconds',
      help: 'Duration of such a comparison, without the steps that follow.',
      buckets: [0.01, 0.05, 0.1, 0.5, 1, 5, 15, 60],
      registers,
    });
    this.steps = new Counter({
      name: 'whoosh_reconciler_steps_total',
      help: 'Steps of the reconciler: begin, hold, remove, see_running, end, gone.',
      labelNames: ['step'],
      registers,
    });
    this.waves = new Counter({
      name: 'whoosh_waves_total',
      help: 'Waves of scaling operations by result: passed, rolled_back.',
      labelNames: ['result'],
      registers,
    });
    this.assignments = new Counter({
      name: 'whoosh_assignment_transitions_total',
      help: 'Events of assignments: requested, offered, accepted, revoked, completed, failed.',
      labelNames: ['to'],
      registers,
    });
    this.waveSeconds = new Histogram({
      name: 'whoosh_wave_seconds',
      help: 'From the start of a wave to the verdict of its health gates.',
      // At the default tempo, its agents must be healthy for a minute.
      buckets: [1, 5, 10, 30, 60, 120, 300, 600, 1_800],
      registers,
    });
    // An increase from nothing to one is invisible in Prometheus.
    for (const result of ['healthy', 'failed', 'removed']) this.deployments.inc({ result }, 0);
    for (const result of ['passed', 'rolled_back']) this.waves.inc({ result }, 0);
    for (const to of ['registered', 'online', 'stale', 'offline']) this.agentTransitions.inc({ to }, 0);
  }

  /** Counts a wave that has just ended. */
  scalingChanged({ waves, updatedAt }: ScalingOperation): void {
    const last = waves.at(-1);
    if (last === undefined || last.status === 'open' || last.endedAt !== updatedAt) return;
    this.waves.inc({ result: last.status });
    this.waveSeconds.observe((last.endedAt - last.startedAt) / 1_000);
  }

  /** Counts a deployment that became healthy, failed an attempt or was removed. */
  deploymentChanged({ status, createdAt, updatedAt }: Deployment): void {
    if (status !== 'healthy' && status !== 'failed' && status !== 'removed') return;
    this.deployments.inc({ result: status });
    if (status === 'healthy') this.deploymentSeconds.observe((updatedAt - createdAt) / 1_000);
  }
}
