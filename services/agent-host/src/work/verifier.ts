import { type work } from '@whoosh/contracts';
import { type EnvironmentPlan } from '@whoosh/repository-rules';
import { createChecks } from '../checks/checks.ts';
import { type CheckRun, type Checks } from '../checks/types.ts';
import { openEnvironment } from './open-environment.ts';
import { type Prepared } from './prepare.ts';
import { planOf } from './read-plan.ts';
import { endOfWork, type Round } from './round.ts';

/** Runs the checks, and remembers which commit their results are about. */
export class Verifier {
  readonly #round: Round;
  readonly #prepared: Prepared;
  #plan: EnvironmentPlan;
  /** Kept between turns, because it remembers its run on the base. */
  #checks: Checks | undefined;
  #last: { readonly head: string; readonly run: CheckRun } | undefined;

  constructor(round: Round, prepared: Prepared) {
    this.#round = round;
    this.#prepared = prepared;
    this.#plan = prepared.read.plan;
  }

  /** That of the last run. */
  get plan(): EnvironmentPlan {
    return this.#plan;
  }

  /** Undefined when the checks have not run on the present head. */
  get present(): CheckRun | undefined {
    return this.#last?.head === this.#prepared.branch.head ? this.#last.run : undefined;
  }

  /** Results with a failure are not reused, because a test can fail at random. */
  async run(): Promise<readonly work.CheckResult[]> {
    const { git } = this.#round;
    const { branch, read, workspace } = this.#prepared;
    const { head } = branch;
    if (this.present?.results.every(({ status }) => status !== 'failed')) return this.present.results;
    // A change can bring the first tests of a repository, or a whole new project.
    const isUnchecked = read.plan.checks.length === 0;
    const own = isUnchecked ? await planOf(git.repository, head, read.file) : undefined;
    const plan = own !== undefined && own.checks.length > 0 ? own : read.plan;
    const base = await branch.origin(head);
    const run = await this.withChecks(plan, (checks) => checks.run({ head, base }, workspace));
    this.#last = { head, run };
    this.#plan = plan;
    return run.results;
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
