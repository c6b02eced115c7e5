/** The runs of a round that sets a repository up: that of the present environment plan, and those of the agent's file. */
import { join } from 'node:path';
import { type previews } from '@whoosh/contracts';
import { proposedRulesFile } from '@whoosh/environment-plan';
import { RULES_FILE } from '@whoosh/repository-rules';
import { findForbiddenEdits } from '@whoosh/repository-rules/plans';
import { listUncovered, SetupVerifier } from '@whoosh/verifier';
import { readCommitRules } from '@whoosh/workspace';
import { runsAlike, type SetupVerdict } from '@whoosh/verifier/domain';
import { deleteFolder } from '@whoosh/lifecycle';
import { type SetupStart } from '../prompts/setup.ts';
import { type SetupEvidence, setupEvidence, withNewLosses } from '../results/setup-evidence.ts';
import { type Prepared } from '../round/prepare.ts';
import { type Round } from '../round/round.ts';
import { findSeedScript } from '../branch/find-seed-script.ts';
import { takePreview } from './preview.ts';

/** A file that is refused before its run has only problems. */
export interface JudgedFile {
  readonly problems: readonly string[];
  readonly verdict?: SetupVerdict;
  readonly evidence?: SetupEvidence;
}

export class SetupChecks implements AsyncDisposable {
  readonly #round: Round;
  readonly #prepared: Prepared;
  readonly #folder: string;
  readonly #verifier: SetupVerifier;
  readonly #verdicts = new Map<string, Promise<SetupVerdict>>();
  readonly #previews = new Map<string, Promise<previews.Preview | undefined>>();

  constructor(round: Round, prepared: Prepared) {
    this.#round = round;
    this.#prepared = prepared;
    this.#folder = join(round.folder.path, 'setup');
    this.#verifier = new SetupVerifier(prepared.pipeline, this.#folder);
  }

  /** Runs the checks of the base as a task would. */
  async examineBase(): Promise<SetupStart> {
    const { repository } = this.#round.git;
    const { base: commit, read, pipeline } = this.#prepared;
    const { run, verdict } = await this.#verifier.examineBase();
    const { plan } = pipeline.rules;
    const hasLostTests =
      pipeline.maySkip || plan.leftOut.some(({ role, reason }) => role === 'tests' && reason !== 'docker');
    const isCovered = listUncovered(plan, await repository.paths(commit), run).length === 0;
    return {
      verdict,
      proposed: proposedRulesFile(read.source, plan),
      leftOut: plan.leftOut,
      isTested: verdict.problems.length === 0 && !verdict.isWeak && isCovered && !hasLostTests,
    };
  }

  /** Verifies the file of the present head, once for each commit. */
  async judgeHead(): Promise<JudgedFile> {
    const { repository } = this.#round.git;
    const { branch, pipeline, workspace, rules } = this.#prepared;
    const { head } = branch;
    const problems = await this.#findProblems();
    if (problems.length > 0) return { problems };
    const read = await readCommitRules(repository, head);
    if (typeof read === 'string') return { problems: [`The file is invalid: ${read}.`] };
    const [plan, { preview }] = [this.#verifier.planOf(read), read.file];
    if (plan.checks.length === 0 && !preview) return { problems: ['The file has no `checks`.'] };

    await workspace.stopBackground();
    const verdict = await this.#verdicts.getOrInsertComputed(head, () => this.#verifier.verify(read));
    const before = pipeline.rules.plan;
    const path = await findSeedScript(repository, branch.target, head, rules);
    const evidence = setupEvidence(
      before,
      plan,
      { ...verdict, warnings: [...verdict.warnings, ...read.notices] },
      {
        preview,
        script: path === undefined ? undefined : { path, text: (await repository.read(head, path)) ?? '' },
        keepsChecks: runsAlike(before, plan),
      },
    );
    return {
      problems: verdict.problems,
      verdict,
      evidence: withNewLosses(evidence, this.#round.task.rounds),
    };
  }

  /**
   * Takes the screenshots of the verified file in the environment of its checks, once for each commit.
   *
   * @param endPrograms ends the agent so that it can have a further turn
   */
  previewHead(endPrograms: Round['endPrograms']): Promise<previews.Preview | undefined> {
    const { head } = this.#prepared.branch;
    return this.#previews.getOrInsertComputed(head, async () => {
      const read = await readCommitRules(this.#round.git.repository, head);
      if (typeof read === 'string' || read.file.preview === undefined) return undefined;
      await using environment = this.#verifier.openEnvironment(read);
      const round = { ...this.#round, endPrograms };
      return await takePreview(round, { ...this.#prepared, read }, { head, environment });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await deleteFolder(this.#folder);
  }

  async #findProblems(): Promise<string[]> {
    const { repository } = this.#round.git;
    const { branch, publisher, checkout } = this.#prepared;
    const origin = await branch.origin(branch.head);
    // A file that changes `upkeep`, or is a link, is in no commit.
    const isHeldBack = branch.leftOut('upkeep').length > 0;
    const written = await repository.read(
      isHeldBack ? (await checkout.snapshot()).tree : branch.head,
      RULES_FILE,
    );
    const onBase = await repository.read(origin, RULES_FILE);
    if (written === undefined || written === onBase)
      return [`\`${RULES_FILE}\` is missing, unchanged, or ignored by git.`];
    // What a person has pushed to the pull request is no edit of the agent, as long as the agent leaves it alone.
    const { known = origin } = publisher.pushed;
    const pushed = await repository.read(known, RULES_FILE);
    const ofPeople = new Set(
      findForbiddenEdits(await repository.read(await branch.origin(known), RULES_FILE), pushed),
    ).difference(new Set(findForbiddenEdits(pushed, written)));
    return [
      ...findForbiddenEdits(onBase, written).filter((edit) => !ofPeople.has(edit)),
      ...(await publisher.problems(branch.head)).map((problem) => `It cannot be pushed, because ${problem}.`),
    ];
  }
}
