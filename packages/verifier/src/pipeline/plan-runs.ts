import { type work } from '@whoosh/contracts';
import { listsDependencies } from '@whoosh/ecosystems';
import { type Check, concerns } from '@whoosh/environment-plan';
import { repairNotices, withLeftOut } from '../checks/domain/left-out.ts';
import { listSideChecks } from '../checks/domain/likely-check.ts';
import { notRun } from '../checks/domain/not-run.ts';
import { type Outcome } from '../checks/domain/outcome.ts';
import { failedTests, passedTests } from '../checks/domain/report-queries.ts';
import { neededFor } from '../checks/domain/static-checks.ts';
import { findNeeded } from '../checks/needed-checks.ts';
import { type CheckRun, type CommitRun } from '../checks/types.ts';
import { judgeCoverage } from '../checks/uncovered-code.ts';
import { type Verifier } from '../checks/verifier.ts';
import { listMeasured } from '../coverage/domain/changed-lines.ts';
import { type Change } from '../proof/domain/change/change.ts';
import { touchesTests } from '../proof/domain/change/test-facts.ts';
import { isAmong } from '../proof/domain/runs/reported-tests.ts';
import { type Verdict } from '../proof/domain/runs/verdict.ts';
import { changeNotices, resultSoFar } from './domain/evidence.ts';
import { judgeChecks } from './domain/failures.ts';
import { withoutSuites } from './domain/left-to-ci.ts';
import { type Known } from './domain/needs.ts';
import { type Answers, nextRuns, withoutRuns } from './domain/next-runs.ts';
import { judgeOwnTests, type OwnTests } from './domain/own-tests.ts';
import { describeRemoved, judgeSuccession, type Succession } from './domain/successors.ts';
import { findSuccession, SuccessorVerifier } from './own-steps.ts';
import { type ProofSubject } from './proof-subject.ts';
import { RunLoop } from './run-loop.ts';
import { type VerifyRequest } from './types.ts';

const NOT_TRIED =
  'The change replaces a step of the base. WHOOSH tries the new step only in a sandbox or container, and never for a fork.';

interface Options {
  readonly verifier: Verifier;
  readonly request: VerifyRequest;
  readonly subject: ProofSubject | undefined;
  readonly onOutcome: () => void;
  /** Gets the verifier of a repaired plan, or the one with the steps of the change. */
  readonly switchTo: (next: Verifier) => Promise<void>;
}

/** The checks of a change under one plan, and what they have shown. Another plan starts anew. */
export class PlanRuns {
  readonly needed: readonly Check[];
  readonly loop: RunLoop;
  /** It is set when steps of the change run. */
  readonly succession: Succession | undefined;
  checked: CheckRun | undefined;
  /** The needed checks that only CI runs as a whole. */
  left: readonly Check[];
  readonly #options: Options;
  /** The changed files, where a check depends on them. */
  readonly #changed: readonly string[];
  readonly #measured: readonly string[];
  /** The checks that have ended with the change. */
  readonly #outcomes = new Map<Check, Outcome>();
  #own: OwnTests = {};

  private constructor(options: Options, changed: string[], needed: Check[], measured: readonly string[]) {
    this.#options = options;
    this.#changed = changed;
    this.needed = needed;
    this.succession = options.verifier instanceof SuccessorVerifier ? options.verifier.succession : undefined;
    // A change with its own steps also decides what CI runs.
    const slow = (!this.succession && options.request.leftToCi) || [];
    const quick = needed.filter(({ name }) => !slow.some((each) => each.name === name));
    this.left = needed.filter((check) => !neededFor(needed, quick).includes(check));
    this.#measured = measured;
    this.loop = this.#openLoop(options.request.base);
  }

  static async open(options: Options): Promise<PlanRuns> {
    const { repository } = options.verifier;
    const { plan, hasCoverage } = options.verifier.options;
    const { base, head, proof } = options.request;
    const isPartial =
      plan.projects !== undefined || [...plan.checks, ...plan.leftOut].some(({ paths }) => paths);
    const changed = isPartial ? (await repository.changes(base, head)).map(({ path }) => path) : [];
    const concerned = await findNeeded(repository, plan.checks, head, changed);
    // A repair needs the check that has failed, whatever files it changes.
    const needed = plan.checks.filter(
      (check) => concerned.includes(check) || check.name === proof?.failing?.check,
    );
    const code = (hasCoverage && options.subject?.code) || [];
    const paths = code.some(({ after }) => after === undefined) ? await repository.paths(head) : [];
    return new PlanRuns(options, changed, needed, listMeasured(code, paths));
  }

  #openLoop(base: string): RunLoop {
    const { verifier, request, subject } = this.#options;
    const { head, order, areNew = false } = request;
    const edited = [subject?.change, subject?.change.undo].flatMap((each) => [...(each?.edits.keys() ?? [])]);
    const onOutcome = (check: Check, outcome: Outcome): void => {
      this.#outcomes.set(check, outcome);
      this.#options.onOutcome();
    };
    const dependencies = subject?.change.files.map(({ path }) => path).filter(listsDependencies) ?? [];
    const files = { dependencies, replaceable: [...new Set(edited)], measured: this.#measured };
    return new RunLoop(verifier, { base, head, order, areNew, ...files, onOutcome });
  }

  async runOwnTests(change: Change): Promise<OwnTests> {
    return (this.#own = await this.loop.answer(this.needed, (known) => judgeOwnTests(known, change)));
  }

  /** Returns whether the run has shown a fault of the plan, which is replaced now. */
  async repair(sign: CommitRun): Promise<boolean> {
    const { plans } = this.#options.request;
    if (!plans || this.succession || !(await plans.repair(sign, this.#unneeded))) return false;
    await this.#options.switchTo(plans.verifier);
    return true;
  }

  /** Returns undefined when the plan is replaced. */
  async check(): Promise<CheckRun | undefined> {
    const { verifier, request, subject, switchTo } = this.#options;
    const [{ needed, left, succession }, { plan }] = [this, verifier.options];
    const here = needed.filter((check) => !left.includes(check));
    const found = here.length > 0 || request.order ? await this.loop.answer(here, judgeChecks) : undefined;
    const next = found && (await findSuccession(verifier, request, this.loop, found));
    const successor = next && request.plans?.openSuccessor(next);
    if (successor) {
      await switchTo(successor);
      return undefined;
    }
    // A failure that the change has caused starts no repair.
    const isBlamed = found?.results.some(({ status }) => status === 'failed');
    const sign = isBlamed ? verifier.baseRuns.at(-1)?.run : found?.head;
    if (sign && (await this.repair(sign))) return undefined;
    if (subject && left.length > 0) {
      const checked = { ...found, change: subject.change };
      if (!(await this.loop.answer(needed, (known) => withoutSuites(known, checked, left)))) this.left = [];
      if (this.left.length === 0) return await this.check();
    }
    const slow = request.leftToCi?.filter(({ name }) => left.some((check) => check.name === name)) ?? [];
    const { results: ran = [], notices: own = [], head } = found ?? {};
    const notices = [
      ...own,
      ...repairNotices(ran, plan),
      ...(head ? changeNotices(head) : []),
      ...(next ? [NOT_TRIED] : []),
      // A proof lists them among the weakened tests.
      ...(request.proof ? [] : (succession?.removed.map(describeRemoved) ?? [])),
    ];
    const results = [
      ...(succession ? judgeSuccession(succession, ran, head) : ran),
      ...slow.map((check) => notRun(check.name, { ...check, cause: 'time', is_slow: true })),
    ];
    const paths = plan.projects ? await verifier.repository.paths(request.head) : [];
    const judged = judgeCoverage(
      plan,
      { ...found, results, needed, notices },
      { changed: this.#changed, paths },
    );
    // A client of an earlier release reads this as a check that has run no test, which blocks nothing and is no pass.
    const others = plan.checks
      .filter((check) => !needed.includes(check))
      .map(({ name }) => notRun(name, { cause: 'no_tests', is_not_needed: true }));
    return (this.checked = { ...judged, results: [...judged.results, ...others] });
  }

  /** Finds the proof, unless it is known, and judges the tests of this base. */
  async answer(
    base: string,
    change: Change,
    proof?: Verdict,
    onProof?: (proof: Verdict) => void,
  ): Promise<Answers> {
    const loop = base === this.#options.request.base ? this.loop : this.#openLoop(base);
    const [checked, { left }] = [{ ...this.checked, change, proof }, this];
    const rule = (known: Known) =>
      left.length > 0 ? withoutSuites(known, checked, left) : nextRuns(known, checked, onProof);
    const answers =
      (await loop.answer(checked.needed ?? [], rule, touchesTests(change))) ?? withoutRuns(change);
    const { removed = [], files = [] } = this.succession ?? {};
    // A base that has the allowed files has lost these checks too.
    const lost = change.files.some(({ path }) => files.includes(path)) ? removed.map(describeRemoved) : [];
    return { ...answers, weakened: [...lost, ...(answers.weakened ?? [])] };
  }

  /** The results as far as they are known. */
  get results(): readonly work.CheckResult[] {
    const { verifier, request } = this.#options;
    const [{ plan }, { failure }] = [verifier.options, this.#own];
    const leftOut = plan.leftOut.filter((part) => concerns(part, this.#changed));
    return this.checked
      ? withLeftOut(this.checked.results, { ...plan, leftOut }, request.plans?.maySkip === true)
      : this.needed.map((check) =>
          failure?.name === check.name ? failure : resultSoFar(check, this.#outcomes.get(check)),
        );
  }

  /** The checks that are worth no repair. While no check has run the tests of the change, the proof can need any. */
  get #unneeded(): Check[] {
    const { tests = [], files = [] } = this.#options.subject?.change ?? {};
    const passed = [...this.#outcomes.values()].flatMap(passedTests);
    const side = tests.length > 0 && !passed.some(isAmong(tests)) ? [] : listSideChecks(this.needed, files);
    return this.#options.verifier.all.filter((check) => side.includes(check) || !this.needed.includes(check));
  }

  /** The proof from before the suite stays when the suite has no verdict, unless one of its tests has failed there. */
  get keptProof(): Verdict | undefined {
    const { proof, passedIn = [] } = this.#own;
    const { results = [], head } = this.checked ?? {};
    const isOpen = (check: Check) =>
      results.some(({ name, status }) => name === check.name && status === 'could_not_run') &&
      !failedTests(head?.outcomes.get(check)).some(isAmong(this.#options.subject?.change.tests ?? []));
    return proof?.verdict === 'proven' && passedIn.every(isOpen) ? proof : undefined;
  }
}
