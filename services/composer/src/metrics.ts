import { teams } from '@whoosh/contracts';
import { MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';
import { type Decision } from './domain/match.ts';
import { type Transition } from '@whoosh/outbox/entities';
import { type Team } from './domain/team.ts';

/** The metrics of the composer. */
export class ComposerMetrics extends MetricGroup {
  readonly #statesTotal = this.counter('whoosh_composer_states_total', 'Teams that reached each status.', [
    'status',
  ]);
  readonly #analysesTotal = this.counter(
    'whoosh_composer_analyses_total',
    'Classified tasks, by type and method.',
    ['task_type', 'method'],
  );
  readonly #confidence = this.histogram(
    'whoosh_composer_confidence_ratio',
    'Confidence of composed and waiting teams.',
    // Fine steps around the default threshold of 0.6.
    [0, 0.3, 0.5, 0.6, 0.7, 0.8, 0.9, 1],
  );
  readonly #candidates = this.histogram(
    'whoosh_composer_candidates',
    'Agents that were scored for one team.',
    // Up to the maximum of one decision.
    [0, 1, 3, 10, 30, 100, 200],
  );
  readonly #formationSeconds = this.histogram(
    'whoosh_composer_formation_seconds',
    'Time from the first decision about a team until all its agents are healthy.',
    // Processes start in seconds. Pulling an image or waiting for an agent takes minutes.
    [1, 2, 5, 10, 20, 40, 80, 300, 1_800],
  );
  readonly decisionSeconds = this.histogram(
    'whoosh_composer_decision_seconds',
    'Time to analyse a task and to fill its seats, without the call for the list of agents.',
    // A decision scores at most 200 agents, which takes milliseconds.
    [0.001, 0.005, 0.02, 0.1, 0.5, 2],
  );
  readonly waitingTeams = this.gauge(
    'whoosh_composer_waiting_teams',
    'Teams that wait for a suitable agent.',
  );
  readonly modelRequests = this.counter(
    'whoosh_composer_model_requests_total',
    'Requests to language models. The label prompt has the first digits of the digest of the instructions.',
    ['step', 'model', 'prompt', 'outcome'],
  );
  readonly modelTokens = this.counter(
    'whoosh_composer_model_tokens_total',
    'Tokens that language models read and wrote.',
    ['model'],
  );
  readonly #fallbacksTotal = this.counter(
    'whoosh_composer_fallbacks_total',
    'Tasks that the heuristics analysed, because a language model gave no valid answer.',
  );

  constructor(registry: Registry) {
    super(registry);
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
