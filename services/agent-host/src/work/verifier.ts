import { isDeepStrictEqual } from 'node:util';
import { type acceptance, type project } from '@whoosh/contracts';
import { type EnvironmentPlan } from '@whoosh/repository-rules';
import { hasNoCode } from '../checks/acceptance/domain/new-project.ts';
import { criteriaPrompt, environmentPrompt } from '../domain/acceptance-prompts.ts';
import { unmet } from '../checks/acceptance/domain/results.ts';
import { createChecks } from '../checks/checks.ts';
import { checksPrompt } from '../checks/domain/prompt.ts';
import { type CheckRun, type Checks } from '../checks/types.ts';
import { openEnvironment } from './open-environment.ts';
import { type Prepared } from './prepare.ts';
import { planOfChange } from './read-plan.ts';
import { endOfWork, type Round } from './round.ts';

/** Runs the checks and the acceptance tests, and remembers which commit their results are about. */
export class Verifier {
  readonly #round: Round;
  readonly #prepared: Prepared;
  #plan: EnvironmentPlan;
  /** Kept between turns, because it remembers its run on the base. */
  #checks: Checks | undefined;
  #last:
    | {
        readonly head: string;
        readonly order: acceptance.AcceptanceOrder | undefined;
        readonly run: CheckRun;
      }
    | undefined;
  #step: project.ProjectWork | undefined;
  #hasAskedForEnvironment = false;

  constructor(round: Round, prepared: Prepared) {
    this.#round = round;
    this.#prepared = prepared;
    this.#plan = prepared.read.plan;
    this.#step = round.task.project;
  }

  /** That of the last run. */
  get plan(): EnvironmentPlan {
    return this.#plan;
  }

  /** Undefined when the checks have not run on the present head. */
  get present(): CheckRun | undefined {
    return this.#last?.head === this.#prepared.branch.head ? this.#last.run : undefined;
  }

  /** Call it before the base is merged. Then the head has all merged steps that the task counts on. */
  async readOrder(): Promise<void> {
    if (this.#step !== undefined) this.#step = (await this.#round.readTask()).project ?? this.#step;
  }

  /** Returns the request for a further turn, when the agent can do something about the results. */
  async run(): Promise<string | undefined> {
    const { branch, base } = this.#prepared;
    const { results, head } = await this.#run();
    const step = this.#step;
    if (step === undefined) return checksPrompt(results);
    const open = unmet(head?.acceptance);
    const failures = [checksPrompt(results), criteriaPrompt(step, open, branch.leftOut('plan'))];
    if (failures.some((each) => each !== undefined)) return failures.filter(Boolean).join('\n\n');
    if (open.length === 0 && results.every(({ status }) => status === 'passed')) return undefined;
    const isFirst = hasNoCode(await this.#round.git.repository.paths(base));
    // In a repository with code, the cause is often out of the agent's reach.
    if (this.#hasAskedForEnvironment && !isFirst) return undefined;
    this.#hasAskedForEnvironment = true;
    return environmentPrompt(results, open, isFirst);
  }

  /** Results with a failure are not reused, because a test can fail at random. */
  async #run(): Promise<CheckRun> {
    const { branch, read, workspace } = this.#prepared;
    const { head } = branch;
    const order = this.#step?.acceptance;
    const { present } = this;
    const isSound =
      present !== undefined &&
      present.results.every(({ status }) => status !== 'failed') &&
      unmet(present.head?.acceptance).length === 0;
    if (isSound && isDeepStrictEqual(order, this.#last?.order)) return present;
    const plan = await planOfChange(this.#round.git.repository, head, read, this.#step !== undefined);
    const base = await branch.origin(head);
    const run = await this.withChecks(plan, (checks) => checks.run({ head, base, order }, workspace));
    this.#last = { head, order, run };
    this.#plan = plan;
    return run;
  }

  /** A plan that was recognised in the change has its own environment, which ends with the call. */
  async withChecks<Result>(plan: EnvironmentPlan, use: (checks: Checks) => Promise<Result>): Promise<Result> {
    const { git, folder, session, report, log } = this.#round;
    const { read, rules, environment } = this.#prepared;
    const signal = endOfWork(this.#round);
    const options = { plan, source: git.source, folder: folder.checks, session, report, signal, log };
    if (plan === read.plan) return await use((this.#checks ??= createChecks({ ...options, environment })));
    await using other = await openEnvironment(this.#round, plan, rules, undefined);
    return await use(createChecks({ ...options, environment: other }));
  }
}
