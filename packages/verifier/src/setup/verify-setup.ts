/** Runs an environment plan that nobody has reviewed, and finds out which tests it really runs. */
import { findLanguage, isTestName } from '@whoosh/ecosystems/languages';
import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { baseName, canonicalJson } from '@whoosh/stdx';
import { type CommitRules, createEnvironment, type Environment } from '@whoosh/workspace';
import { type FileChange, GONE } from '@whoosh/workspace/domain';
import { type Repository } from '@whoosh/workspace/git';
import { countTests } from '../checks/domain/outcome.ts';
import { type CommitRun, type RunRequest, type VerifierOptions } from '../checks/types.ts';
import { Verifier } from '../checks/verifier.ts';
import { type Pipeline } from '../pipeline/pipeline.ts';
import { roleOf } from '../proof/domain/change/file-roles.ts';
import { readTests } from '../proof/domain/change/test-cases.ts';
import { startParser } from '../proof/start-parser.ts';
import { installsAlike, runsAlike } from '../pipeline/domain/compare-plans.ts';
import { excuseForPreview, judgeSetup, type SetupVerdict } from './domain/judge-setup.ts';
import { type TestFile } from './domain/reach.ts';

const LABEL = 'with the proposed file';
const FILES_READ_MAX = 5_000;
/** No language accepts this line. */
const BROKEN = '\n)]} whoosh_has_broken_this_file {[(\n';

/** Verifies the proposed files of one base. Their commands get no secret, and write no shared cache. The caller deletes `folder`. */
export class SetupVerifier {
  readonly #pipeline: Pipeline;
  readonly #folder: string;
  /** The proposed plans whose install is in the private cache. */
  readonly #installed: EnvironmentPlan[] = [];
  /** The environment plans in which a control run has found nothing. */
  readonly #controlled: EnvironmentPlan[] = [];

  constructor(pipeline: Pipeline, folder: string) {
    this.#pipeline = pipeline;
    this.#folder = folder;
  }

  /** Judges the environment plan of the base. People have accepted it, so it needs no control run. */
  async examineBase(): Promise<{ readonly run: CommitRun; readonly verdict: SetupVerdict }> {
    const run = await this.#pipeline.checkBase();
    const { plan, commit } = this.#pipeline.rules;
    const { files } = await readTestFiles(this.#pipeline.options.repository, commit);
    return { run, verdict: judgeSetup(plan, run, files) };
  }

  planOf(read: CommitRules): EnvironmentPlan {
    return this.#pipeline.planOf(read);
  }

  /** For the preview of a verified file. */
  openEnvironment(read: CommitRules): Environment {
    return createEnvironment(this.#optionsFor(read));
  }

  async verify(read: CommitRules): Promise<SetupVerdict> {
    const verdict = await this.#runChecks(read);
    if (verdict.problems.length === 0 || read.file.preview === undefined) return verdict;
    const base = (await this.examineBase()).verdict;
    return excuseForPreview(verdict, this.planOf(read), base, this.#pipeline.rules.plan);
  }

  async #runChecks(read: CommitRules): Promise<SetupVerdict> {
    const { commit } = read;
    const options = this.#optionsFor(read);
    const { repository, plan } = options;
    const run = await runAlone(options, { commit, checks: plan.checks, label: LABEL });
    if (run.steps.some(({ name, status }) => name === 'install' && status !== 'failed'))
      this.#installed.push(plan);
    const { files, notices } = await readTestFiles(repository, commit);
    const first = judgeSetup(plan, run, files);
    if (first.problems.length > 0) return first;
    if ([this.#pipeline.rules.plan, ...this.#controlled].some((known) => runsAlike(known, plan)))
      return { ...first, warnings: [...first.warnings, ...notices] };

    const tests = [...run.outcomes].flatMap(([check, outcome]) => (countTests(outcome) ? check : []));
    // A build of the broken tests fails. After a guessed step, the checks run nevertheless.
    const { install, setup } = plan;
    const lenient = {
      ...plan,
      install: install && { ...install, isGuessed: true },
      setup: setup && { ...setup, isGuessed: true },
    };
    const broken = await breakFiles(repository, commit, files);
    const label = 'with broken test files, where it must fail';
    const control = await runAlone({ ...options, plan: lenient }, { commit: broken, checks: tests, label });
    if (control.outcomes.size === 0)
      return { ...first, problems: ['A second checkout could not be prepared.', ...control.missing] };
    const verdict = judgeSetup(plan, run, files, control.outcomes);
    if (canonicalJson(verdict) === canonicalJson(first)) this.#controlled.push(plan);
    return { ...verdict, warnings: [...verdict.warnings, ...notices] };
  }

  /**
   * With the tools and the install of the default branch, a checkout reads its cache as that of any change does. Other ones run once, into a
   * cache in `folder`, for which the commit stands in for the default branch.
   */
  #optionsFor(read: CommitRules): VerifierOptions {
    const plan = this.planOf(read);
    const options = { ...this.#pipeline.options, plan, folder: this.#folder, store: undefined };
    const { defaultBranch } = this.#pipeline.verifier.options;
    if (defaultBranch && installsAlike(defaultBranch.plan, plan)) return { ...options, defaultBranch };
    const installed = this.#installed.find((known) => installsAlike(known, plan)) ?? plan;
    return {
      ...options,
      cache: this.#pipeline.privateCache(this.#folder),
      defaultBranch: { commit: read.commit, plan: installed, label: LABEL },
      installs: undefined,
      logins: undefined,
    };
  }
}

async function runAlone(options: VerifierOptions, request: Omit<RunRequest, 'reason'>): Promise<CommitRun> {
  await using verifier = new Verifier(options);
  return await verifier.run({ ...request, reason: 'checks' });
}

/** Some languages have tests in their source files, so those are read too. */
async function readTestFiles(
  repository: Repository,
  commit: string,
): Promise<{ files: TestFile[]; notices: string[] }> {
  const { test = [], helper = [], source = [] } = Object.groupBy(await repository.paths(commit), roleOf);
  const paths = [
    ...test,
    ...helper.filter((path) => isTestName(baseName(path))),
    ...source.filter((path) => findLanguage(path)?.hasInlineTests),
  ];
  const files: TestFile[] = [];
  await startParser();
  for (const [index, path] of paths.slice(0, FILES_READ_MAX).entries()) {
    const text = (await repository.read(commit, path)) ?? '';
    const titles = readTests(path, text).cases.map(({ name }) => name);
    if (titles.length > 0 || (index < test.length && isTestName(baseName(path))))
      files.push({ path, titles, text });
  }
  const notice = `WHOOSH has searched only ${FILES_READ_MAX} of ${paths.length} files for tests.`;
  return { files, notices: paths.length > FILES_READ_MAX ? [notice] : [] };
}

/** The files keep their texts, so a command that only copies the titles from them still reports its tests. */
async function breakFiles(
  repository: Repository,
  commit: string,
  files: readonly TestFile[],
): Promise<string> {
  const changes: FileChange[] = [];
  for (const { path, text = '' } of files) {
    const input = `${BROKEN}${text}${BROKEN}`;
    const id = await repository.line(['hash-object', '-w', '--stdin'], { input });
    changes.push({ path, before: GONE, after: { mode: '100755', id } });
  }
  const tree = await repository.apply(commit, changes);
  return await repository.commitTree(tree, [commit], 'only for a control run');
}
