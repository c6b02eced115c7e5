import { type proof as proofs, type work } from '@whoosh/contracts';
import { type CheckRun, type CommitRun } from '../checks/types.ts';
import { type ExecutorAnswer } from '../domain/answer.ts';
import { fetchUpdate } from './dependency-update.ts';
import { type Prepared } from './prepare.ts';
import { endOfWork, type Round } from './round.ts';
import { type Verifier } from './verifier.ts';
import { findProofCause } from '../proof/domain/cause.ts';
import { type Change } from '../proof/domain/change/change.ts';
import { type Claim, kindOf } from '../proof/domain/kind.ts';
import { proofPrompt } from '../proof/domain/prompt.ts';
import { type Findings, prove, withoutRuns } from '../proof/prove.ts';
import { type Commits, readChange } from '../proof/read-change.ts';
import { findWeakenedReproduction } from '../reproduction/kept-test.ts';
import { proveRepair } from '../reproduction/prove-repair.ts';

/** Finds the proof for the head of a round, after its checks. */
export class Prover {
  /** Whether a run had to end the servers in the workspace of the agent. */
  hasStoppedBackground = false;
  /** For the pull request. */
  readonly notices: string[] = [];
  readonly #round: Round;
  readonly #prepared: Prepared;
  readonly #verifier: Verifier;
  readonly #claims: Claim[] = [];
  #reason: string | undefined;
  #last: { readonly after: CheckRun; readonly change: Change; readonly findings: Findings } | undefined;

  constructor(round: Round, prepared: Prepared, verifier: Verifier) {
    this.#round = round;
    this.#prepared = prepared;
    this.#verifier = verifier;
  }

  /** Call it with each answer of the agent. */
  hear({ title, kind, changed_tests: reason }: ExecutorAnswer): void {
    this.#reason = reason ?? this.#reason;
    this.#claims.push({ title, kind });
  }

  /** Returns the request for a further turn, unless an earlier round has asked for one. */
  async run(task: work.TaskWork): Promise<string | undefined> {
    const { head } = this.#prepared.branch;
    const after = this.#verifier.present;
    const earlier = task.rounds.findLast(({ outcome }) => outcome === 'done');
    if (after !== undefined && this.#last?.after !== after) {
      const commits = await this.#commits(head);
      const change = await this.#read(commits, after.head);
      const known =
        earlier?.head === head && earlier.proof?.verdict !== 'unknown' ? earlier.proof : undefined;
      const findings = known
        ? { ...known, notes: known.note === undefined ? [] : [known.note] }
        : await this.#round.timer.measure('proof', () => this.#prove(commits, change, after));
      this.#last = { after, change, findings };
    }
    const proof = await this.proofOf(head, task);
    const wasAsked = earlier?.proof !== undefined && proofPrompt(earlier.proof) !== undefined;
    // Neither a request on the pull request of a person nor an update is a bug report.
    const isOwn = (task.request?.goal ?? 'change') === 'change' && task.request?.upkeep?.update === undefined;
    return isOwn && !wasAsked ? proofPrompt(proof) : undefined;
  }

  /** For a commit that was not checked, it has only what the files show. */
  async proofOf(head: string, task: work.TaskWork): Promise<proofs.Proof> {
    const isChecked = head === this.#prepared.branch.head && this.#last?.after === this.#verifier.present;
    const last = isChecked ? this.#last : undefined;
    const change = last?.change ?? (await this.#read(await this.#commits(head)));
    const { verdict, finding, tests, weakened, notes } =
      last?.findings ?? withoutRuns(change, 'The round has ended before the tests ran on the base.');
    const reason =
      this.#reason ?? task.rounds.findLast(({ proof }) => proof?.weakened_reason)?.proof?.weakened_reason;
    const { plan, present } = this.#verifier;
    const facts = {
      change,
      checks: plan.checks,
      outcomes: present?.head?.outcomes,
      results: present?.results ?? [],
    };
    // A repair of the base is proven by the check that fails there, whatever files it changes.
    const cause =
      task.request?.upkeep?.failing === undefined
        ? findProofCause({ verdict, finding }, { ...facts, isFirst: this.#prepared.read.isEmpty === true })
        : undefined;
    return {
      verdict,
      ...(finding && { finding }),
      ...(cause && { cause }),
      ...kindOf(change, task, this.#claims),
      tests: [...tests],
      weakened: [...weakened],
      ...(weakened.length > 0 && reason !== undefined && { weakened_reason: reason }),
      ...(notes.length > 0 && { note: notes.join(' ') }),
    };
  }

  async #commits(head: string): Promise<Commits> {
    return { head, base: await this.#prepared.branch.origin(head) };
  }

  #read(commits: Commits, head?: CommitRun): Promise<Change> {
    const lines = this.#verifier.plan.checks.map(({ run }) => run);
    return readChange(this.#round.git.repository, commits, { lines, head, areNew: this.#hasNewChecks });
  }

  get #hasNewChecks(): boolean {
    return this.#verifier.plan !== this.#prepared.read.plan;
  }

  async #prove(commits: Commits, change: Change, { head, results }: CheckRun): Promise<Findings> {
    const { task, git, log } = this.#round;
    const { workspace } = this.#prepared;
    const beside = {
      countBackground: () => workspace.countBackground(),
      stopBackground: () => {
        this.hasStoppedBackground = true;
        return workspace.stopBackground();
      },
    };
    const options = { repository: git.repository, commits, change, head, beside, areNew: this.#hasNewChecks };
    const { plan } = this.#verifier;
    try {
      return await this.#verifier.withChecks(plan, async (checks) => {
        const runner = { ...options, checks, all: plan.checks };
        const found = await prove(runner, results);
        const lost =
          task.reproduction && (await findWeakenedReproduction(runner, task.reproduction, commits.head));
        const { failing, update } = task.request?.upkeep ?? {};
        if (update) await fetchUpdate(git.repository, update);
        const repaired = failing && (await proveRepair(runner, failing, update?.commit));
        return { ...(repaired ?? found), weakened: [...(lost ?? []), ...found.weakened] };
      });
    } catch (error) {
      endOfWork(this.#round).throwIfAborted();
      log.warn({ err: error, ...commits }, 'proof not finished');
      return withoutRuns(
        change,
        'WHOOSH could not run the tests on the base. The log of the agent has the error.',
      );
    }
  }
}

/** The checks have not passed for a change whose tests they do not run, whatever they do on the base. */
export function unrunTests(proof: proofs.Proof | undefined): work.CheckResult[] {
  if (proof?.finding !== 'not_run' || proof.cause !== undefined) return [];
  const note = `Not checked. ${proof.note ?? ''}`;
  return [
    {
      name: 'the tests of the change',
      status: 'could_not_run',
      cause: 'tests_not_run',
      exit_code: null,
      output: '',
      note,
    },
  ];
}
