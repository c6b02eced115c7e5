import { type proof as proofs, type work } from '@whoosh/contracts';
import { type CheckRun } from '../checks/types.ts';
import { type Prepared } from './prepare.ts';
import { endOfWork, type Round } from './round.ts';
import { type Verifier } from './verifier.ts';
import { type Change } from '../proof/domain/change/change.ts';
import { type Claim, kindOf } from '../proof/domain/kind.ts';
import { proofPrompt } from '../proof/domain/prompt.ts';
import { type Findings, prove, withoutRuns } from '../proof/prove.ts';
import { type Commits, readChange } from '../proof/read-change.ts';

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
  #last: { readonly after: CheckRun; readonly change: Change; readonly findings: Findings } | undefined;

  constructor(round: Round, prepared: Prepared, verifier: Verifier) {
    this.#round = round;
    this.#prepared = prepared;
    this.#verifier = verifier;
  }

  /** Call it with each answer of the agent. */
  hear({ title, kind }: Claim): void {
    this.#claims.push({ title, kind });
  }

  /** Returns the request for a further turn, when a bug fix has no proof and no earlier round has asked for one. */
  async run(task: work.TaskWork): Promise<string | undefined> {
    const { head } = this.#prepared.branch;
    const after = this.#verifier.present;
    const earlier = task.rounds.findLast(({ outcome }) => outcome === 'done');
    if (after !== undefined && this.#last?.after !== after) {
      const commits = await this.#commits(head);
      const change = await this.#read(commits);
      const known =
        earlier?.head === head && earlier.proof?.verdict !== 'unknown' ? earlier.proof : undefined;
      const findings = known
        ? { ...known, notes: known.note === undefined ? [] : [known.note] }
        : await this.#prove(commits, change, after);
      this.#last = { after, change, findings };
    }
    const proof = await this.proofOf(head, task);
    const wasAsked = earlier?.proof?.kind === 'fix' && earlier.proof.verdict !== 'proven';
    // A request on the pull request of a person is no bug report.
    const isOwn = (task.request?.goal ?? 'change') === 'change';
    return proof.kind === 'fix' && isOwn && !wasAsked ? proofPrompt(proof) : undefined;
  }

  /** For a commit that was not checked, it has only what the files show. */
  async proofOf(head: string, task: work.TaskWork): Promise<proofs.Proof> {
    const isChecked = head === this.#prepared.branch.head && this.#last?.after === this.#verifier.present;
    const last = isChecked ? this.#last : undefined;
    const change = last?.change ?? (await this.#read(await this.#commits(head)));
    const { verdict, tests, weakened, notes } =
      last?.findings ?? withoutRuns(change, 'The round has ended before the tests ran on the base.');
    return {
      verdict,
      ...kindOf(change, task, this.#claims),
      tests: [...tests],
      weakened: [...weakened],
      ...(notes.length > 0 && { note: notes.join(' ') }),
    };
  }

  async #commits(head: string): Promise<Commits> {
    return { head, base: await this.#prepared.branch.origin(head) };
  }

  #read(commits: Commits): Promise<Change> {
    const lines = this.#verifier.plan.checks.map(({ run }) => run);
    return readChange(this.#round.git.repository, commits, { lines, areNew: this.#hasNewChecks });
  }

  get #hasNewChecks(): boolean {
    return this.#verifier.plan !== this.#prepared.read.plan;
  }

  async #prove(commits: Commits, change: Change, { head }: CheckRun): Promise<Findings> {
    const { git, log } = this.#round;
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
      return await this.#verifier.withChecks(plan, (checks) =>
        prove({ ...options, checks, all: plan.checks }),
      );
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
