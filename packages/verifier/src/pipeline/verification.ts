import {
  type acceptance,
  type proof as proofs,
  type reproduction,
  type upkeep,
  type work,
} from '@whoosh/contracts';
import { type OpenAnswer } from '@whoosh/contracts/verification';
import { type Check, concerns } from '@whoosh/environment-plan';
import { hasNoCode } from '@whoosh/workspace/domain';
import { repairNotices, withLeftOut } from '../checks/domain/left-out.ts';
import { listSideChecks } from '../checks/domain/likely-check.ts';
import { type Outcome } from '../checks/domain/outcome.ts';
import { failedTests, passedTests } from '../checks/domain/report-queries.ts';
import { findNeeded, notNeededResult } from '../checks/needed-checks.ts';
import { type CheckRun, type CommitRun } from '../checks/types.ts';
import { judgeCoverage } from '../checks/uncovered-code.ts';
import { type Verifier } from '../checks/verifier.ts';
import { type ChangedCode, findChangedCode } from '../coverage/domain/changed-code.ts';
import { listMeasured, summariseLines } from '../coverage/domain/changed-lines.ts';
import { measureChange } from '../coverage/measure-change.ts';
import { type Change } from '../proof/domain/change/change.ts';
import { type ConsentRule, findProjectTests, type ProjectTests } from '../proof/domain/consent.ts';
import { readFindings } from '../proof/domain/old-tests/weakened.ts';
import { type Claim, type Kind, kindOf, type Purpose } from '../proof/domain/kind.ts';
import { touchesTests } from '../proof/domain/change/test-facts.ts';
import { unknown, type Verdict } from '../proof/domain/runs/verdict.ts';
import { isAmong } from '../proof/domain/runs/reported-tests.ts';
import { type Commits, readChange } from '../proof/read-change.ts';
import { newFailures } from '../reproduction/domain/failures.ts';
import { findWeakenedReproduction } from '../reproduction/kept-test.ts';
import { proveRepair } from '../reproduction/prove-repair.ts';
import { planUntested } from '../untested/domain/parts.ts';
import { changeNotices, describeProof, resultSoFar, unfinished, unrunTests } from './domain/evidence.ts';
import { judgeChecks } from './domain/failures.ts';
import { type Answers, nextRuns, withoutRuns } from './domain/next-runs.ts';
import { judgeOwnTests, type OwnTests } from './domain/own-tests.ts';
import { runGuards } from './run-guards.ts';
import { RunLoop } from './run-loop.ts';
import { Weakening } from './weakening.ts';

const NOT_ENDED = 'The runs of the proof have not come to their end.';

/** A purpose lets the verifier decide the kind of the change. */
export type ProofRequest = ((Purpose & { readonly claims?: readonly Claim[] }) | Kind) & {
  /** The tests of a red branch or a failed update. When they pass with the change, they are the proof. */
  readonly failing?: upkeep.FailingTests | undefined;
  /** The commit on which `failing` fail, when that is not the base. The repository must have it. */
  readonly update?: { readonly commit: string } | undefined;
  readonly reproduction?: reproduction.Reproduction | undefined;
  /** Whether changed expectations need consent for a reason that only the caller knows, such as a missing reviewer. */
  readonly keepsExpectations?: boolean | undefined;
  /** Replaces `strict_tests` of the rules. */
  readonly isStrict?: boolean | undefined;
};

/** Repairs the plan of the base. */
interface Repairs {
  readonly verifier: Verifier;
  readonly maySkip: boolean;
  repair(sign: CommitRun, unneeded: readonly Check[]): Promise<boolean>;
}

/** What has run under one plan. A repair starts anew. */
interface Runs {
  /** The changed files, where a check depends on them. */
  readonly changed: readonly string[];
  readonly needed: readonly Check[];
  readonly loop: RunLoop;
  /** The checks that have ended with the change. */
  readonly outcomes: Map<Check, Outcome>;
  own: OwnTests;
}

export interface VerifyRequest extends Commits {
  readonly repairs?: Repairs;
  /** The acceptance tests to run on the head. */
  readonly order?: acceptance.AcceptanceOrder | undefined;
  /** The acceptance tests of finished projects. They are no part of the proof. */
  readonly guards?: readonly acceptance.Guard[];
  /** Whether the checks were recognised in the change, because the base has none. */
  readonly areNew?: boolean;
  /** For a step on a project branch: the tip of the branch that the project goes into. */
  readonly projectBase?: string | undefined;
  /** Set it when the tests use servers that WHOOSH cannot reset. */
  readonly isSuiteFirst?: boolean;
  readonly hasStrictRules?: boolean | undefined;
  readonly proof?: ProofRequest | undefined;
  /** Is called whenever more is known. */
  readonly onAnswer?: ((evidence: Evidence) => void) | undefined;
}

export interface Evidence {
  readonly checks: readonly work.CheckResult[];
  readonly proof: proofs.Proof | undefined;
  readonly open: readonly OpenAnswer[];
  /** What a person should know beyond the results. */
  readonly notices: readonly string[];
  /** The run on the head. It is undefined when there are neither checks nor acceptance tests. */
  readonly run: CommitRun | undefined;
}

/** The way from one commit to its verdict: `runOwnTests`, `check`, and then `prove`. An author can have a turn between them. */
export class Verification {
  /** A repair of the plan replaces it. */
  verifier: Verifier;
  readonly request: VerifyRequest;
  checked: CheckRun | undefined;
  guarded: readonly work.CheckResult[] | undefined;
  #change: Change | undefined;
  #code: readonly ChangedCode[] | undefined;
  #coverage: proofs.Proof['coverage'];
  #projectTests: ProjectTests | undefined;
  #isFirst = false;
  #runs: Runs | undefined;
  #answers: Answers = {};
  /** The files of a reproduction whose test the change has weakened. */
  #lostFiles: readonly string[] = [];

  private constructor(verifier: Verifier, request: VerifyRequest) {
    this.verifier = verifier;
    this.request = request;
  }

  /** Reads the change, and runs nothing. */
  static async open(verifier: Verifier, request: VerifyRequest): Promise<Verification> {
    const opened = new Verification(verifier, request);
    if (request.proof === undefined) return opened;
    opened.#change = await opened.#read(request);
    opened.#code = findChangedCode(opened.#change);
    opened.#isFirst = hasNoCode(await verifier.repository.paths(request.base));
    const { projectBase, base: head, order } = request;
    if (projectBase === undefined) return opened;
    const base = await verifier.repository.mergeBase(projectBase, head);
    opened.#projectTests = findProjectTests(await opened.#read({ base, head }), order?.folder);
    return opened;
  }

  /** Does all steps. When the signal stops them, it returns what is known by then. */
  async finish(): Promise<Evidence> {
    try {
      await this.runOwnTests();
      await this.check();
      if (this.request.proof) await this.prove();
    } catch (error) {
      if (!this.verifier.options.signal.aborted) throw error;
    } finally {
      await this.verifier.closeCheckouts();
    }
    return this.evidence();
  }

  /** Runs the new and changed tests on both sides. A repair of a red branch has other tests as its proof. */
  async runOwnTests(): Promise<OwnTests> {
    const [change, { proof, areNew = false }] = [this.#change, this.request];
    if (!change?.tests.length || proof?.failing || this.request.isSuiteFirst) return {};
    const runs = await this.#start();
    const own = await runs.loop.answer(runs.needed, (known) => judgeOwnTests(known, change, areNew));
    if (own.blocked && (await this.#repair(own.blocked, runs))) return await this.runOwnTests();
    runs.own = own;
    this.#publish(own.proof && { proof: own.proof });
    return own;
  }

  /** Runs the checks that the change needs, and compares their failures with the base. */
  async check(): Promise<CheckRun> {
    const {
      repository,
      options: { plan },
    } = this.verifier;
    const { base, head, order, guards = [] } = this.request;
    const runs = await this.#start();
    const { needed, changed } = runs;
    const found = needed.length > 0 || order ? await runs.loop.answer(needed, judgeChecks) : undefined;
    const others = plan.checks.filter((check) => !needed.includes(check));
    // A failure that the change has caused starts no repair.
    const isBlamed = found?.results.some(({ status }) => status === 'failed');
    const sign = isBlamed ? this.verifier.baseRuns.at(-1)?.run : found?.head;
    if (sign && (await this.#repair(sign, runs))) return await this.check();
    const run = {
      results: [],
      ...found,
      needed,
      notices: found
        ? [...found.notices, ...repairNotices(found.results, plan), ...changeNotices(found.head)]
        : [],
    };
    const judged = judgeCoverage(plan, run, {
      changed,
      paths: plan.projects ? await repository.paths(head) : [],
    });
    this.checked = { ...judged, results: [...judged.results, ...others.map(notNeededResult)] };
    await this.#measure();
    this.guarded = await runGuards(this.verifier, guards, { base, head });
    this.#publish();
    return this.checked;
  }

  /** @param earlier the proof of the same commit, which saves all runs */
  async prove(earlier?: proofs.Proof): Promise<void> {
    if (this.#answers.weakened) return;
    const { verifier, request } = this;
    const { failing, update, reproduction } = request.proof ?? {};
    const guessed = this.#change;
    const change = (this.#change = await this.#read(request));
    // The run has shown that some files are tests.
    if (change.product.length !== guessed?.product.length) {
      this.#code = findChangedCode(change);
      await this.#measure();
    }
    // Whether altered tests need consent can have changed since then.
    if (earlier && !earlier.expectations && !earlier.removed)
      return this.#publish({
        proof: { ...earlier, notes: earlier.note ? [earlier.note] : [] },
        weakened: earlier.weakened,
        altered: [],
      });
    const answers = await this.#orUnknown(change, async () => {
      const repaired =
        failing && (await proveRepair(verifier, { ...request, change }, failing, update?.commit));
      const found = await this.#answer(this.#runs?.loop, change, repaired ?? this.#keptProof(), (proof) =>
        this.#publish({ proof }),
      );
      const lost = reproduction ? await findWeakenedReproduction(verifier, reproduction, request.head) : [];
      const written = (reproduction?.diff ?? '').matchAll(/^\+\+\+ "?b\/(.+?)"?\t?$/gm);
      if (lost.length > 0) this.#lostFiles = Array.from(written, ([, path = '']) => path);
      return { ...found, weakened: [...lost, ...(found.weakened ?? [])] };
    });
    this.#publish(answers);
  }

  /**
   * Returns what is known now.
   *
   * @param final the purpose as it is now, for a reader that cannot show open rows. An unfinished proof has only what the files say then
   */
  evidence(final?: ProofRequest): Evidence {
    const { checked, guarded } = this;
    const { plan } = this.verifier.options;
    const { changed = [], needed = [], outcomes, own } = this.#runs ?? {};
    const leftOut = plan.leftOut.filter((part) => concerns(part, changed));
    const results = checked
      ? withLeftOut(checked.results, { ...plan, leftOut }, this.request.repairs?.maySkip === true)
      : needed.map((check) =>
          own?.failure?.name === check.name ? own.failure : resultSoFar(check, outcomes?.get(check)),
        );
    const [change, wanted] = [this.#change, final ?? this.request.proof];
    const answers = final && !this.#answers.weakened ? {} : this.#answers;
    const proof =
      change &&
      wanted &&
      describeProof(
        {
          ...withoutRuns(change, NOT_ENDED),
          ...(!final && { proof: unknown(NOT_ENDED), weakened: certainlyWeakened(change) }),
          ...answers,
        },
        findKind(change, wanted),
        {
          change,
          results,
          checks: this.verifier.all,
          outcomes: checked?.head?.outcomes,
          isFirst: this.#isFirst,
          // A run can still show that no expectation has changed.
          consent: final || answers.weakened ? this.#consentRule(wanted) : undefined,
          isRepair: wanted.failing !== undefined,
        },
      );
    const hasRest = this.#runs && (this.request.guards?.length || (this.request.order && !checked));
    return {
      checks: [
        ...results,
        ...(guarded ?? (hasRest ? [unfinished('the acceptance tests')] : [])),
        ...unrunTests(proof),
      ],
      proof: proof && { ...proof, ...(this.#coverage && { coverage: this.#coverage }) },
      open: [
        ...(guarded ? [] : ['checks' as const]),
        ...(['proof', 'weakened'] as const).filter((row) => wanted && !answers[row]),
      ],
      notices: checked?.notices ?? [],
      run: checked?.head,
    };
  }

  /** Whether a search for untested changes has anything to do. */
  planUntested(proof: proofs.Proof | undefined): ReturnType<typeof planUntested> {
    return (
      proof && this.#change && this.#answers.weakened && planUntested(this.#change, this.#code ?? [], proof)
    );
  }

  /** Returns the tests of the first check that the change breaks. */
  findBrokenTests(): upkeep.FailingTests | undefined {
    const broken = this.checked?.results.filter(({ status }) => status === 'failed') ?? [];
    const outcomes = [...(this.checked?.head?.outcomes ?? [])].map(
      ([{ name }, outcome]) => [name, outcome] as const,
    );
    return newFailures(
      outcomes.filter(([check]) => broken.some(({ name }) => name === check)),
      broken.flatMap(({ known_failures: known = [] }) => known),
    )[0];
  }

  /** Returns undefined when no test is weakened. */
  findWeakening(final: ProofRequest): Weakening | undefined {
    const { base, head } = this.request;
    if (!this.#change || !this.evidence(final).proof?.weakened.length) return undefined;
    return new Weakening({
      base,
      head,
      repository: this.verifier.repository,
      change: this.#change,
      answers: this.#answers.weakened ? this.#answers : withoutRuns(this.#change, NOT_ENDED),
      rule: this.#consentRule(final),
      lostFiles: this.#lostFiles,
      judge: async (other) => {
        const change = await this.#read({ base: other, head });
        const loop = other === base ? this.#runs?.loop : this.#runs && this.#openLoop(other);
        const answers = await this.#orUnknown(change, () => this.#answer(loop, change, this.#answers.proof));
        return { change, answers };
      },
    });
  }

  async #start(): Promise<Runs> {
    if (this.#runs) return this.#runs;
    const {
      repository,
      options: { plan, hasCoverage },
    } = this.verifier;
    const { base, head, proof } = this.request;
    const isPartial =
      plan.projects !== undefined || [...plan.checks, ...plan.leftOut].some(({ paths }) => paths);
    const changed = isPartial ? (await repository.changes(base, head)).map(({ path }) => path) : [];
    const concerned = await findNeeded(repository, plan.checks, head, changed);
    // A repair needs the check that has failed, whatever files it changes.
    const needed = plan.checks.filter(
      (check) => concerned.includes(check) || check.name === proof?.failing?.check,
    );
    const code = (hasCoverage && this.#code) || [];
    const paths = code.some(({ after }) => after === undefined) ? await repository.paths(head) : [];
    const loop = this.#openLoop(base, listMeasured(code, paths));
    return (this.#runs = { changed, needed, loop, outcomes: new Map(), own: {} });
  }

  /** Returns whether the plan has changed. While no check has run the tests of the change, the proof can need any. */
  async #repair(sign: CommitRun, { needed, outcomes }: Runs): Promise<boolean> {
    const [{ repairs }, { tests = [], files = [] }] = [this.request, this.#change ?? {}];
    const isMissed = tests.length > 0 && ![...outcomes.values()].flatMap(passedTests).some(isAmong(tests));
    const side = isMissed ? [] : listSideChecks(needed, files);
    const unneeded = this.verifier.all.filter((check) => side.includes(check) || !needed.includes(check));
    if (!repairs || !(await repairs.repair(sign, unneeded))) return false;
    [this.verifier, this.#runs, this.#answers] = [repairs.verifier, undefined, {}];
    return true;
  }

  /** The proof from before the suite stays when the suite has no verdict, unless one of its tests has failed there. */
  #keptProof(): Verdict | undefined {
    const { proof, passedIn = [] } = this.#runs?.own ?? {};
    const { results = [], head } = this.checked ?? {};
    const isOpen = (check: Check) =>
      results.some(({ name, status }) => name === check.name && status === 'could_not_run') &&
      !failedTests(head?.outcomes.get(check)).some(isAmong(this.#change?.tests ?? []));
    return proof?.verdict === 'proven' && passedIn.every(isOpen) ? proof : undefined;
  }

  #consentRule(wanted: ProofRequest): ConsentRule {
    const { order, guards = [], hasStrictRules = false } = this.request;
    return {
      isStrict: wanted.isStrict ?? hasStrictRules,
      keepsExpectations: Boolean(order ?? wanted.failing ?? wanted.keepsExpectations),
      isRefactoring: this.#change !== undefined && findKind(this.#change, wanted).kind === 'refactoring',
      folders: guards.map(({ folder }) => folder),
      projectTests: this.#projectTests,
    };
  }

  #answer(
    loop: RunLoop | undefined,
    change: Change,
    proof: Answers['proof'],
    onProof?: (proof: Verdict) => void,
  ): Promise<Answers> {
    if (loop === undefined) return Promise.resolve(withoutRuns(change, NOT_ENDED));
    const checked = {
      results: [],
      needed: [],
      ...this.checked,
      change,
      proof,
      areNew: this.request.areNew === true,
    };
    return loop.answer(checked.needed, (known) => nextRuns(known, checked, onProof), touchesTests(change));
  }

  async #orUnknown(change: Change, answer: () => Promise<Answers>): Promise<Answers> {
    const { signal, log } = this.verifier.options;
    try {
      return await answer();
    } catch (err) {
      signal.throwIfAborted();
      log.warn({ err, commit: this.request.head }, 'proof not finished');
      return withoutRuns(change, 'WHOOSH could not run the tests on the base. Its log has the error.');
    } finally {
      await this.verifier.closeCheckouts();
    }
  }

  async #measure(): Promise<void> {
    const { repository, options } = this.verifier;
    const [change, code, { head }] = [this.#change, this.#code, this.request];
    if (options.hasCoverage && change)
      this.#coverage =
        code && summariseLines(await measureChange(repository, { head, change, code }, this.checked?.head));
  }

  #openLoop(base: string, measured?: readonly string[]): RunLoop {
    const { head, order } = this.request;
    const replaceable = [this.#change, this.#change?.undo].flatMap((change) => [
      ...(change?.edits.keys() ?? []),
    ]);
    const onOutcome = (check: Check, outcome: Outcome): void => {
      this.#runs?.outcomes.set(check, outcome);
      this.#publish();
    };
    return new RunLoop(this.verifier, {
      base,
      head,
      order,
      replaceable: [...new Set(replaceable)],
      measured,
      onOutcome,
    });
  }

  #read(commits: Commits): Promise<Change> {
    const { repository, all } = this.verifier;
    return readChange(repository, commits, {
      lines: all.map(({ run }) => run),
      head: this.checked?.head,
      areNew: this.request.areNew === true,
    });
  }

  #publish(answers: Answers = this.#answers): void {
    this.#answers = answers;
    this.request.onAnswer?.(this.evidence());
  }
}

/** A run can still clear the other findings. */
function certainlyWeakened(change: Change): string[] {
  return readFindings(change, true).flatMap(({ text, is }) => (is === 'weakened' ? text : []));
}

function findKind(change: Change, wanted: ProofRequest): Kind {
  return 'kind' in wanted ? wanted : kindOf(change, wanted, wanted.claims ?? []);
}
