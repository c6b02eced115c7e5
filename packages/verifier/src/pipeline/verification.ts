import { type proof as proofs, type upkeep, type work } from '@whoosh/contracts';
import { isCiFile } from '@whoosh/environment-plan';
import { waitForAddedStep, waitForOtherSystem } from '../checks/domain/left-out.ts';
import { type CheckRun } from '../checks/types.ts';
import { type Verifier } from '../checks/verifier.ts';
import { type Change } from '../proof/domain/change/change.ts';
import { type Verdict } from '../proof/domain/runs/verdict.ts';
import { newFailures } from '../reproduction/domain/failures.ts';
import { findWeakenedReproduction } from '../reproduction/kept-test.ts';
import { proveRepair } from '../reproduction/prove-repair.ts';
import { planUntested } from '../untested/domain/parts.ts';
import { unfinished, unrunTests } from './domain/evidence.ts';
import { type Answers, withoutRuns } from './domain/next-runs.ts';
import { type OwnTests } from './domain/own-tests.ts';
import { PlanRuns } from './plan-runs.ts';
import { ProofSubject } from './proof-subject.ts';
import { runGuards } from './run-guards.ts';
import { type Evidence, type ProofRequest, type VerifyRequest } from './types.ts';
import { Weakening } from './weakening.ts';

/** The way from one commit to its verdict: `runOwnTests`, `check`, and then `prove`. An author can have a turn between them. */
export class Verification {
  /** A repair of the plan replaces it, and so do the steps of the change. */
  verifier: Verifier;
  readonly request: VerifyRequest;
  guarded: readonly work.CheckResult[] | undefined;
  /** Undefined when no proof is wanted. */
  #subject: ProofSubject | undefined;
  #runs: PlanRuns | undefined;
  #answers: Answers = {};
  /** The files of a reproduction whose test the change has weakened. */
  #lostFiles: readonly string[] = [];
  /** The result for tests of the change that have not run, if its own workflow may run them. */
  #inAddedStep: readonly work.CheckResult[] = [];

  private constructor(verifier: Verifier, request: VerifyRequest) {
    this.verifier = verifier;
    this.request = request;
  }

  /** Reads the change, and runs nothing. */
  static async open(verifier: Verifier, request: VerifyRequest): Promise<Verification> {
    const opened = new Verification(verifier, request);
    opened.#subject = request.proof && (await ProofSubject.open(verifier, request));
    return opened;
  }

  get checked(): CheckRun | undefined {
    return this.#runs?.checked;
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
    const [subject, { proof, isSuiteFirst }] = [this.#subject, this.request];
    if (!subject?.change.tests.length || proof?.failing || isSuiteFirst) return {};
    const runs = await this.#start();
    const own = await runs.runOwnTests(subject.change);
    if (own.blocked && (await runs.repair(own.blocked))) return await this.runOwnTests();
    this.#publish(own.proof && { proof: own.proof });
    return own;
  }

  /** Runs the checks that the change needs, and compares their failures with the base. */
  async check(): Promise<CheckRun> {
    const { base, head, guards = [] } = this.request;
    const runs = await this.#start();
    const checked = await runs.check();
    if (checked === undefined) return await this.check();
    if (runs.left.length === 0) await this.#subject?.measure(checked.head);
    this.guarded = await runGuards(this.verifier, guards, { base, head });
    this.#publish();
    return checked;
  }

  /** @param earlier the proof of the same commit, which saves all runs */
  async prove(earlier?: proofs.Proof): Promise<void> {
    if (this.#answers.weakened || !this.#subject) return;
    const { verifier, request } = this;
    const { failing, update, reproduction } = request.proof ?? {};
    const change = await this.#subject.readAgain(this.checked?.head);
    const own = change.files.some(({ path }) => isCiFile(path)) && request.plans?.readOwnPlan(request.head);
    this.#inAddedStep = own ? waitForAddedStep(verifier.options.plan, await own) : [];
    // Whether altered tests need consent can have changed since then.
    if (earlier && !earlier.old_failures && !earlier.expectations && !earlier.warnings && !earlier.removed) {
      const proof = { ...earlier, notes: earlier.note ? [earlier.note] : [] };
      return this.#publish({ proof, weakened: earlier.weakened, altered: [] });
    }
    const answers = await this.#orUnknown(change, async () => {
      const repaired =
        failing && (await proveRepair(verifier, { ...request, change }, failing, update?.commit));
      const onProof = (proof: Verdict) => this.#publish({ proof });
      const found =
        (await this.#runs?.answer(request.base, change, repaired ?? this.#runs.keptProof, onProof)) ??
        withoutRuns(change);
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
    const answers = this.#answers;
    const unrun = answers.proof?.finding === 'not_run' ? this.#subject?.change.testFiles : undefined;
    const files =
      unrun?.filter(({ role, hasNewContent }) => hasNewContent && role !== 'data' && role !== 'helper') ?? [];
    const waiting = [...waitForOtherSystem(files, this.verifier.options.plan), ...this.#inAddedStep];
    const results = [...(this.#runs?.results ?? []), ...waiting.slice(0, unrun ? 1 : 0)];
    const wanted = final ?? this.request.proof;
    const found = { answers, results, run: checked?.head, hasMendedBase: this.#runs?.loop.hasMendedBase };
    const proof = wanted && this.#subject?.describe(wanted, final !== undefined, found);
    const hasRest = this.#runs && (this.request.guards?.length || (this.request.order && !checked));
    const guards = guarded ?? (hasRest ? [unfinished('the acceptance tests')] : []);
    return {
      checks: [...results, ...guards, ...unrunTests(proof)],
      proof,
      open: [
        ...(guarded ? [] : ['checks' as const]),
        ...(['proof', 'weakened'] as const).filter((row) => wanted && !answers[final ? 'weakened' : row]),
      ],
      notices: checked?.notices ?? [],
      run: checked?.head,
    };
  }

  /** Whether a search for untested changes has anything to do. */
  planUntested(proof: proofs.Proof | undefined): ReturnType<typeof planUntested> {
    const { change, code = [] } = this.#subject ?? {};
    if (this.#runs?.succession) return undefined;
    return proof && change && this.#answers.weakened && planUntested(change, code, proof);
  }

  /** Returns the tests of the first check that the change breaks. */
  findBrokenTests(): upkeep.FailingTests | undefined {
    const broken = this.checked?.results.filter(({ status }) => status === 'failed') ?? [];
    const known = broken.flatMap((result) => result.known_failures ?? []);
    return [...(this.checked?.head?.outcomes ?? [])]
      .filter(([check]) => broken.some(({ name }) => name === check.name))
      .flatMap(([check, outcome]) => newFailures(check, outcome, known))[0];
  }

  /** Returns undefined when no test is weakened. */
  findWeakening(final: ProofRequest): Weakening | undefined {
    const [subject, { base, head }] = [this.#subject, this.request];
    if (!subject || !this.evidence(final).proof?.weakened.length) return undefined;
    return new Weakening({
      base,
      head,
      repository: this.verifier.repository,
      change: subject.change,
      answers: this.#answers.weakened ? this.#answers : withoutRuns(subject.change),
      rule: subject.consentRule(final),
      lostFiles: this.#lostFiles,
      judge: async (other) => {
        const change = await subject.read({ base: other, head }, this.checked?.head);
        const answers = await this.#orUnknown(change, () =>
          this.#runs?.answer(other, change, this.#answers.proof),
        );
        return { change, answers };
      },
    });
  }

  async #start(): Promise<PlanRuns> {
    return (this.#runs ??= await PlanRuns.open({
      verifier: this.verifier,
      request: this.request,
      subject: this.#subject,
      onOutcome: () => this.#publish(),
      switchTo: (next) => this.#switchTo(next),
    }));
  }

  async #switchTo(verifier: Verifier): Promise<void> {
    await this.verifier.closeCheckouts();
    [this.verifier, this.#runs, this.#answers] = [verifier, undefined, {}];
    this.#subject &&= await ProofSubject.open(verifier, this.request);
  }

  async #orUnknown(change: Change, answer: () => Promise<Answers> | undefined): Promise<Answers> {
    const { signal, log } = this.verifier.options;
    try {
      return (await answer()) ?? withoutRuns(change);
    } catch (err) {
      signal.throwIfAborted();
      log.warn({ err, commit: this.request.head }, 'proof not finished');
      return withoutRuns(change, 'WHOOSH could not run the tests on the base. Its log has the error.');
    } finally {
      await this.verifier.closeCheckouts();
    }
  }

  #publish(answers: Answers = this.#answers): void {
    this.#answers = answers;
    this.request.onAnswer?.(this.evidence());
  }
}
