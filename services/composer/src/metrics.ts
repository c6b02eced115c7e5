import { teams } from '@whoosh/contracts';
import { Counter, Gauge, Histogram, type Registry } from '@whoosh/lifecycle/telemetry';
import { type Decision } from './domain/match.ts';
import { type Transition } from '@whoosh/outbox/entities';
import { type Team } from './domain/team.ts';

/** The metrics of the composer. */
export class ComposerMetrics {
  readonly #statesTotal: Counter<'status'>;
  readonly #analysesTotal: Counter<'task_type' | 'method'>;
  readonly #confidence: Histogram;
  readonly #candidates: Histogram;
  readonly #formationSeconds: Histogram;
  readonly decisionSeconds: Histogram;
  readonly waitingTeams: Gauge;
  readonly modelRequests: Counter<'step' | 'model' | 'prompt' | 'outcome'>;
  readonly modelTokens: Counter<'model'>;
  readonly #fallbacksTotal: Counter;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#statesTotal = new Counter({
      name: 'whoosh_composer_states_total',
      help: 'Teams that reached each status.',
      labelNames: ['status'],
      registers,
    });
    this.#analysesTotal = new Counter({
      name: 'whoosh_composer_analyses_total',
      help: 'Classified tasks, by type and method.',
      labelNames: ['task_type', 'method'],
      registers,
    });
    this.#confidence = new Histogram({
      name: 'whoosh_composer_confidence_ratio',
      help: 'Confidence of composed and waiting teams.',
      // Fine steps around the default threshold of 0.6.
      buckets: [0, 0.3, 0.5, 0.6, 0.7, 0.8, 0.9, 1],
      registers,
    });
    this.#candidates = new Histogram({
      name: 'whoosh_composer_candidates',
      help: 'Agents that were scored for one team.',
      // Up to the maximum of one decision.
      buckets: [0, 1, 3, 10, 30, 100, 200],
      registers,
    });
    this.#formationSeconds = new Histogram({
      name: 'whoosh_composer_formation_seconds',
      help: 'Time from the first decision about a team until all its agents are healthy.',
      // Processes start in seconds. Pulling an image or waiting for an agent takes minutes.
      buckets: [1, 2, 5, 10, 20, 40, 80, 300, 1_800],
      registers,
    });
    this.decisionSeconds = new Histogram({
      name: 'whoosh_composer_decision_seconds',
      help: 'Time to analyse a task and to fill its seats, without the call for the list of agents.',
      // A decision scores at most 200 agents, which takes milliseconds.
      buckets: [0.001, 0.005, 0.02, 0.1, 0.5, 2],
      registers,
    });
    this.waitingTeams = new Gauge({
      name: 'whoosh_composer_waiting_teams',
      help: 'Teams that wait for a suitable agent.',
      registers,
    });
    this.modelRequests = new Counter({
      name: 'whoosh_composer_model_requests_total',
      help: 'Requests to language models. The label prompt has the first digits of the digest of the instructions.',
      labelNames: ['step', 'model', 'prompt', 'outcome'],
      registers,
    });
    this.modelTokens = new Counter({
      name: 'whoosh_composer_model_tokens_total',
      help: 'Tokens that language models read and wrote.',
      labelNames: ['model'],
      registers,
    });
    this.#fallbacksTotal = new Counter({
      name: 'whoosh_composer_fallbacks_total',
      help: 'Tasks that the heuristics analysed, because a language model gave no valid answer.',
      registers,
    });
    for (const status of teams.TEAM_STATUSES) this.#statesTotal.inc({ status }, 0);
  }

  changed({ state: team, from }: Transition<Team>): void {
    if (team.status !== from) this.#statesTotal.inc({ status: team.status });
    if (team.status === 'deployed' && from !== 'deployed') {
      this.#formationSeconds.observe((team.updatedAt - team.createdAt) / 1_000);
    }
  }

  decided({ analysis, input, team }: Decision): void {
    const { classification, method } = analysis;
    this.#analysesTotal.inc({ task_type: classification.task_type, method: method.classification });
    if (analysis.fallback_used) this.#fallbacksTotal.inc();
    this.#candidates.observe(input.agents.length);
    this.#confidence.observe(team.confidence);
  }
}
