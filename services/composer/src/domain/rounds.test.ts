/** A team, an agent per round and the monitor, connected by events that arrive late, repeated and in any order between entities. */
import { type tasks } from '@whoosh/contracts';
import { Random } from '@whoosh/stdx';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { analyse } from './analysis.ts';
import { BLOCKING_REVIEWS_MAX } from './rounds.ts';
import { type Team } from './team.ts';
import { type TeamInput } from './team-input.ts';
import { step } from './team-step.ts';

const { classification } = analyse(
  { title: 'Add a CSV export', body: '', labels: [] },
  { defaultStrategy: 'minimal_viable', isComplexityAnalysed: true, isRiskAssessed: true },
);
const STEPS_MAX = 5_000;
const FEEDBACK_MAX = 2;
const FEEDBACK_CHANCE = 0.1;

class Simulation {
  readonly #random: Random;
  team: Team;
  /** The newest state of the task. The composer reads it with each event of the task. */
  #result: tasks.RoundResult | null = null;
  feedback = 0;
  /** Events that were published, and can still arrive. */
  readonly #events: (() => TeamInput)[] = [];
  readonly #started = new Set<number>();
  readonly rounds: { role: string; feedback: number; outcome: string; head: string }[] = [];
  #head = 0;

  constructor(seed: number, hasReviewer: boolean) {
    this.#random = new Random(seed);
    const seats = (hasReviewer ? ['executor', 'reviewer'] : ['executor']).map((role) => ({
      id: role,
      role: role as 'executor' | 'reviewer',
      requiredSkills: [],
      agentId: 'profile:claude',
      score: 1,
      reasons: [],
    }));
    const composed = step(undefined, {
      kind: 'compose',
      at: 0,
      by: 'composer',
      id: 'team',
      taskId: 'task',
      attempt: 1,
      name: 'acme/shop#7',
      projectName: 'acme/shop',
      strategy: 'minimal_viable',
      confidence: 1,
      classification,
      seats,
      missing: [],
      noReviewer: hasReviewer ? null : 'the team size is limited to one',
    });
    if ('rejected' in composed) throw composed.rejected;
    this.team = composed.state;
  }

  run(): void {
    for (let count = 0; count < STEPS_MAX; count += 1) {
      const actions = [
        ...(this.#events.length > 0 ? [() => this.#deliver()] : []),
        ...(this.#isAgentMissing() ? [() => this.#work()] : []),
      ];
      // Seldom, so that feedback arrives in every situation.
      if (this.feedback < FEEDBACK_MAX && (actions.length === 0 || this.#random.chance(FEEDBACK_CHANCE))) {
        this.#giveFeedback();
      } else if (actions.length === 0) {
        return;
      } else {
        this.#random.pick(actions)();
      }
    }
    throw new Error('The team never rests.');
  }

  #isAgentMissing(): boolean {
    const { status, round } = this.team;
    return status !== 'in_review' && round !== null && !this.#started.has(round.number);
  }

  /** The orchestrator starts the agent of the round. The agent submits its result. */
  #work(): void {
    const { round } = this.team;
    if (round === null) return;
    this.#started.add(round.number);
    const ofDeployment = { at: 1, by: 'orchestrator', round: round.number, deploymentId: `d${round.number}` };
    this.#publish({ ...ofDeployment, kind: 'agent_working' });
    for (const status of ['wanted', 'running', 'healthy', 'removed']) {
      this.#publish({ ...ofDeployment, kind: 'deployment', status, isGivenUp: false, reason: null });
    }
    const outcomes =
      round.role === 'executor'
        ? (['done', 'done', 'done', 'no_change', 'question', 'failed'] as const)
        : (['approved', 'changes_requested', 'failed'] as const);
    const outcome = this.#random.pick<tasks.RoundResult['outcome']>(outcomes);
    if (outcome === 'done' && (this.#head === 0 || this.#random.chance(0.8))) this.#head += 1;
    const head = String(this.#head);
    this.rounds.push({ role: round.role, feedback: this.feedback, outcome, head });
    this.#result = { round: round.number, outcome, reason: null, feedback: this.feedback, head };
    this.#publishTask();
  }

  #giveFeedback(): void {
    this.feedback += 1;
    this.#publishTask();
  }

  #publishTask(): void {
    this.#events.push(() => ({
      kind: 'task',
      at: 2,
      by: 'monitor',
      result: this.#result,
      feedback: this.feedback,
    }));
  }

  #publish(input: TeamInput): void {
    this.#events.push(() => input);
  }

  #deliver(): void {
    const at = this.#random.int(0, this.#events.length - 1);
    const event = this.#events[at];
    if (event === undefined) return;
    const isRepeated = this.#random.int(1, 4) === 1;
    if (!isRepeated) this.#events.splice(at, 1);
    const result = step(this.team, event());
    if ('rejected' in result) throw result.rejected;
    this.team = result.state;
  }
}

test('whatever the order of the events, the team rests with a person, an executor has read all feedback, and the last commit has one review', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1 }), fc.boolean(), (seed, hasReviewer) => {
      const simulation = new Simulation(seed, hasReviewer);
      simulation.run();
      const { team, rounds, feedback } = simulation;
      expect(team).toMatchObject({ status: 'in_review', deploymentStatus: 'removed' });
      expect(team.round?.number).toBe(rounds.length);
      expect(rounds.findLast(({ role }) => role === 'executor')?.feedback).toBe(feedback);
      const verdicts = rounds.filter(
        ({ outcome }) => outcome === 'approved' || outcome === 'changes_requested',
      );
      const reviewed = verdicts.map(({ head }) => head);
      expect(new Set(reviewed).size, 'no commit has two verdicts').toBe(reviewed.length);
      const { outcome, head } = rounds.at(-1)!;
      if (hasReviewer && head !== '0' && outcome !== 'question' && outcome !== 'failed')
        expect(reviewed.at(-1), 'the last commit has a verdict').toBe(head);
      const perFeedback = 2 * BLOCKING_REVIEWS_MAX;
      expect(rounds.length).toBeLessThanOrEqual(perFeedback * (FEEDBACK_MAX + 1));
    }),
    { numRuns: 1_000 },
  );
});
