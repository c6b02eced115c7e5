import { isDeepStrictEqual } from 'node:util';
import { type acceptance, type project, type work } from '@whoosh/contracts';
import { isSetupProblem } from '@whoosh/contracts/check-verdicts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type EnvironmentPlan } from '@whoosh/repository-rules';
import {
  type CheckRun,
  type Checks,
  createChecks,
  type OnPassed,
  runGuards,
  startEarly,
} from '@whoosh/verifier';
import { type Environment, planOfChange } from '@whoosh/workspace';
import { isStaticCheck, unmet } from '@whoosh/verifier/domain';
import { sharedProfileVariables } from '../coding-agent/domain/variables.ts';
import { criteriaPrompt, environmentPrompt } from '../prompts/acceptance.ts';
import { checksPrompt } from '../prompts/checks.ts';
import { brokenGuardPrompt } from '../prompts/finished-projects.ts';
import { openEnvironment } from '../round/open-environment.ts';
import { type Prepared } from '../round/prepare.ts';
import { endOfWork, type Round } from '../round/round.ts';
import { resultStore } from '../installs/result-store.ts';

/** An agent that is faster has mostly changed no test, and then nobody needs the base. */
const BASE_AFTER_MS = 5_000;

/** Runs the checks and the acceptance tests, and remembers which commit their results are about. */
export class RoundChecks implements AsyncDisposable {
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
        readonly guarded: readonly work.CheckResult[];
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

  /** The environment plan of the last run. */
  get plan(): EnvironmentPlan {
    return this.#plan;
  }

  /** Undefined when the checks have not run on the present head. */
  get present(): CheckRun | undefined {
    return this.#last?.head === this.#prepared.branch.head ? this.#last.run : undefined;
  }

  /** The acceptance tests of finished projects on the present head. They are no part of the proof. */
  get guarded(): readonly work.CheckResult[] {
    return this.#last?.head === this.#prepared.branch.head ? this.#last.guarded : [];
  }

  async guardNotices(): Promise<string[]> {
    const { branch, guards } = this.#prepared;
    if (guards.all.length === 0) return [];
    const changes = await this.#round.git.repository.changes(await branch.origin(branch.head), branch.head);
    return guards.notices(
      changes.map(({ path }) => path),
      branch.leftOut('guard'),
    );
  }

  /** Call it before the base is merged. Then the head has all merged steps that the task counts on. */
  async readOrder(): Promise<void> {
    if (this.#step !== undefined) this.#step = (await this.#round.readTask()).project ?? this.#step;
  }

  /** Uses a turn of the agent to run the tests on the base. Dispose it after the turn. */
  async besideTurn(): Promise<Disposable> {
    const { branch, read } = this.#prepared;
    await this.#checks?.stopEarlyRuns();
    const tests = read.plan.checks.filter((check) => !isStaticCheck(check));
    // The head takes in the newest base before it is checked.
    const timer = setTimeout(() => this.#ownChecks.prepareBase(branch.target, tests), BASE_AFTER_MS);
    return { [Symbol.dispose]: () => clearTimeout(timer) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#checks?.[Symbol.asyncDispose]();
  }

  /**
   * Returns the request for a further turn, when the agent can do something about the results.
   *
   * @param onOwnTestsPassed see `startEarly`
   */
  async run(onOwnTestsPassed: OnPassed): Promise<string | undefined> {
    const { branch, read } = this.#prepared;
    const { results, head } = await this.#round.timer.measure('checks', () => this.#run(onOwnTestsPassed));
    const step = this.#step;
    const open = unmet(head?.acceptance);
    const failures = [
      checksPrompt([...results, ...this.guarded]),
      brokenGuardPrompt(this.guarded, this.#prepared.guards.all, branch.leftOut('guard')),
      step && criteriaPrompt(step, open, branch.leftOut('plan')),
    ];
    if (failures.some((each) => each !== undefined)) return failures.filter(Boolean).join('\n\n');
    const { task } = this.#round;
    // The problems of the base are the work of its repair, and of a project's first step.
    if (workRules(task).evidence.repairsBase && task.request?.upkeep?.failing !== undefined)
      return environmentPrompt(results, open, false);
    if (step === undefined) return undefined;
    if (read.isEmpty === true) return environmentPrompt(results, open, true);
    if (this.#hasAskedForEnvironment) return undefined;
    if (results.some(isSetupProblem) && step.step > 1) return undefined;
    const request = environmentPrompt(results, open, false);
    this.#hasAskedForEnvironment = request !== undefined;
    return request;
  }

  /** Results with a failure are not reused, because a test can fail at random. */
  async #run(onPassed: OnPassed): Promise<CheckRun> {
    const { branch, read, workspace, guards } = this.#prepared;
    const { head } = branch;
    const order = this.#step?.acceptance;
    const { present } = this;
    const isSound =
      present !== undefined &&
      [...present.results, ...this.guarded].every(({ status }) => status !== 'failed') &&
      unmet(present.head?.acceptance).length === 0;
    if (isSound && isDeepStrictEqual(order, this.#last?.order)) return present;
    const { repository } = this.#round.git;
    const plan = await planOfChange(repository, head, read, this.#step !== undefined);
    const commits = { head, base: await branch.origin(head) };
    // The runs of a recognised environment plan end with its environment, before the proof.
    const meanwhile = plan === read.plan ? startEarly({ repository, commits }, onPassed) : undefined;
    const required = this.#round.task.request?.upkeep?.failing?.check;
    this.#last = await this.withChecks(plan, async (checks) => {
      const run = await checks.run({ ...commits, order, meanwhile, required }, workspace);
      const guarded = await runGuards({ repository, checks, background: workspace }, guards.all, commits);
      const hasStoppedBackground = run.hasStoppedBackground || guarded.hasStoppedBackground;
      return { head, order, run: { ...run, hasStoppedBackground }, guarded: guarded.results };
    });
    this.#plan = plan;
    return this.#last.run;
  }

  /** An environment plan that was recognised in the change has its own environment, which ends with the call. */
  async withChecks<Result>(plan: EnvironmentPlan, use: (checks: Checks) => Promise<Result>): Promise<Result> {
    const { read, rules } = this.#prepared;
    if (plan === read.plan) return await use(this.#ownChecks);
    await using other = await openEnvironment(this.#round, plan, rules, undefined);
    return await use(this.#createChecks(plan, other));
  }

  get #ownChecks(): Checks {
    return (this.#checks ??= this.#createChecks(this.#prepared.read.plan, this.#prepared.environment));
  }

  #createChecks(plan: EnvironmentPlan, environment: Environment): Checks {
    const { task, git, folder, session, profile, isolation, slots, report, log } = this.#round;
    const isTrusted = task.request?.pull?.is_trusted !== false;
    const store = isTrusted ? resultStore(session.rest, session.taskId, task.attempt > 1) : undefined;
    const signal = endOfWork(this.#round);
    const parts = { source: git.source, folder: folder.checks, store, isolation, slots, report, signal, log };
    return createChecks({
      ...parts,
      repository: git.repository,
      plan,
      environment,
      variables: sharedProfileVariables(profile),
    });
  }
}
