import { type proof as proofs, type untested, type upkeep, type work } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import {
  type CheckRun,
  type CommitRun,
  type Commits,
  describeProof,
  type Findings,
  planUntested,
  readChange,
  runProof,
  withoutRuns,
} from '@whoosh/verifier';
import { type Change, type Claim, findWeakeningFiles, kindOf } from '@whoosh/verifier/domain';
import { proofPrompt } from '../prompts/proof.ts';
import { type ExecutorAnswer } from '../results/answer.ts';
import { type Unallowed } from '../results/consent.ts';
import { fetchUpdate } from '../round/dependency-update.ts';
import { type Prepared } from '../round/prepare.ts';
import { endOfWork, type Round } from '../round/round.ts';
import { type RoundChecks } from './round-checks.ts';
import { firstSearch } from '../results/untested-search.ts';
import { withoutAllowed } from '@whoosh/contracts/consent';

/** Finds the proof for the head of a round, after its checks. */
export class Prover {
  /** Whether a run had to end the servers in the workspace of the agent. */
  hasStoppedBackground = false;
  /** The pull request shows these notices. */
  readonly notices: string[] = [];
  readonly #round: Round;
  readonly #prepared: Prepared;
  readonly #roundChecks: RoundChecks;
  readonly #claims: Claim[] = [];
  #reason: string | undefined;
  #weakening: { readonly head: string; readonly files: string[] } | undefined;
  #last: { readonly after: CheckRun; readonly change: Change; readonly findings: Findings } | undefined;

  constructor(round: Round, prepared: Prepared, roundChecks: RoundChecks) {
    this.#round = round;
    this.#prepared = prepared;
    this.#roundChecks = roundChecks;
  }

  /** Call it with each answer of the agent. */
  hear({ title, kind, changed_tests: reason }: ExecutorAnswer): void {
    this.#reason = reason ?? this.#reason;
    this.#claims.push({ title, kind });
  }

  /** Returns the request for a further turn, unless an earlier round has asked for one. */
  async run(task: work.TaskWork): Promise<string | undefined> {
    const { head } = this.#prepared.branch;
    const after = this.#roundChecks.present;
    const earlier = task.rounds.findLast(({ outcome }) => outcome === 'done');
    if (after !== undefined && this.#last?.after !== after) {
      const commits = await this.#commits(head);
      const change = await this.#read(commits, after.head);
      // A stored proof does not say which of its findings are about a reproduction.
      const isOpen =
        earlier?.proof?.verdict === 'unknown' || (task.reproduction && earlier?.proof?.weakened.length);
      const known = earlier?.head === head && !isOpen ? earlier.proof : undefined;
      const failures = { ...this.#round.task.request?.upkeep, reproduction: this.#round.task.reproduction };
      const findings = known
        ? { ...known, notes: known.note === undefined ? [] : [known.note] }
        : await this.#round.timer.measure('proof', () => this.#prove(commits, change, after, failures));
      this.#last = { after, change, findings };
    }
    const proof = await this.proofOf(head, task);
    const wasAsked = earlier?.proof !== undefined && proofPrompt(earlier.proof) !== undefined;
    return workRules(task).evidence.asksForTest && !wasAsked ? proofPrompt(proof) : undefined;
  }

  /** The proof of a commit that was not checked has only what the files show. */
  async proofOf(head: string, task: work.TaskWork): Promise<proofs.Proof> {
    const isChecked = head === this.#prepared.branch.head && this.#last?.after === this.#roundChecks.present;
    const last = isChecked ? this.#last : undefined;
    const change = last?.change ?? (await this.#read(await this.#commits(head)));
    const findings =
      last?.findings ?? withoutRuns(change, 'The round has ended before the tests ran on the base.');
    const reason =
      this.#reason ?? task.rounds.findLast(({ proof }) => proof?.weakened_reason)?.proof?.weakened_reason;
    const { plan, present } = this.#roundChecks;
    const isRepair = task.request?.upkeep?.failing !== undefined;
    const earlier = task.rounds.map(({ title, proof }) => ({ title, kind: proof?.kind }));
    const kind = kindOf(change, { title: task.title, labels: task.labels, isRepair }, [
      ...earlier,
      ...this.#claims,
    ]);
    const proof = describeProof(findings, kind, {
      change,
      checks: plan.checks,
      outcomes: present?.head?.outcomes,
      results: present?.results ?? [],
      isFirst: this.#prepared.read.isEmpty === true,
      isRepair,
    });
    if (proof.weakened.length === 0) return proof;
    return {
      ...proof,
      ...(this.#weakening?.head === head && { weakened_files: this.#weakening.files }),
      ...(reason !== undefined && { weakened_reason: reason }),
    };
  }

  /** Runs nothing. The monitor starts a pending search later, so that nobody waits for it. */
  planSearch(proof: proofs.Proof): untested.Search | undefined {
    const { present } = this.#roundChecks;
    if (present === undefined || this.#last?.after !== present) return undefined;
    const mode = this.#prepared.read.file.untested_changes;
    return firstSearch(mode, planUntested(this.#last.change, proof), present.results);
  }

  /** Compares the head with a base that has the allowed files already. The proof itself goes on naming all weakened tests. */
  async findUnallowed(task: work.TaskWork): Promise<Unallowed | undefined> {
    const { repository } = this.#round.git;
    const { head } = this.#prepared.branch;
    const { consents = [] } = task;
    const all = (await this.proofOf(head, task)).weakened;
    if (all.length === 0) return undefined;
    let { base } = await this.#commits(head);
    const changes = await repository.changes(base, head);
    const allowed = changes.filter(({ path }) => consents.some(({ paths }) => paths.includes(path)));
    if (allowed.length > 0)
      base = await repository.line(['commit-tree', await repository.apply(base, allowed), '-p', base], {
        input: 'With the allowed files',
      });
    const run = this.#roundChecks.present;
    const change = await this.#read({ base, head }, run?.head);
    const lost = (run && this.#last?.findings.lostFiles) ?? [];
    let rest: readonly string[] = all;
    if (allowed.length + lost.length > 0)
      rest = (run ? await this.#prove({ base, head }, change, run, {}) : withoutRuns(change, '')).weakened;
    const others = rest.length === 0 ? [] : findWeakeningFiles(change);
    const files = [...new Set([...allowed.map(({ path }) => path), ...lost, ...others])];
    this.#weakening = { head, files };
    const paths = withoutAllowed(files, consents);
    return paths.length === 0 ? undefined : { weakened: lost.length > 0 ? all : rest, paths };
  }

  async #commits(head: string): Promise<Commits> {
    return { head, base: await this.#prepared.branch.origin(head) };
  }

  #read(commits: Commits, head?: CommitRun): Promise<Change> {
    const lines = this.#roundChecks.plan.checks.map(({ run }) => run);
    return readChange(this.#round.git.repository, commits, { lines, head, areNew: this.#hasNewChecks });
  }

  get #hasNewChecks(): boolean {
    return this.#roundChecks.plan !== this.#prepared.read.plan;
  }

  async #prove(
    commits: Commits,
    change: Change,
    { head, results, needed }: CheckRun,
    known: Partial<upkeep.UpkeepRequest> & Pick<work.TaskWork, 'reproduction'>,
  ): Promise<Findings> {
    const { git, log } = this.#round;
    const { workspace } = this.#prepared;
    const background = {
      countBackground: () => workspace.countBackground(),
      stopBackground: () => {
        this.hasStoppedBackground = true;
        return workspace.stopBackground();
      },
    };
    const options = {
      repository: git.repository,
      commits,
      change,
      head,
      background,
      areNew: this.#hasNewChecks,
    };
    const { plan } = this.#roundChecks;
    try {
      if (known.update) await fetchUpdate(git.repository, known.update);
      return await this.#roundChecks.withChecks(plan, (checks) =>
        runProof({ ...options, checks, all: needed }, results, known),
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
