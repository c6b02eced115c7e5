/** Runs an environment plan that nobody has reviewed, and finds out which tests it really runs. */
import { join } from 'node:path';
import { findLanguage, isTestName } from '@whoosh/ecosystems/languages';
import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { Cache, type EnvironmentOptions } from '@whoosh/workspace';
import { type FileChange, GONE } from '@whoosh/workspace/domain';
import { type Repository } from '@whoosh/workspace/git';
import { type CommitRun, type RunRequest, type VerifierOptions } from '../checks/types.ts';
import { Verifier } from '../checks/verifier.ts';
import { roleOf } from '../proof/domain/change/file-roles.ts';
import { readTests } from '../proof/domain/change/test-cases.ts';
import { judgeSetup, type SetupVerdict } from './domain/judge-setup.ts';
import { type TestFile } from './domain/reach.ts';
import { baseName } from '../proof/domain/change/changed-file.ts';

export type SetupOptions = Omit<VerifierOptions, 'defaultBranch' | 'installs' | 'cache' | 'store' | 'slots'>;

const FILES_READ_MAX = 5_000;
/** No language accepts this line. */
const BROKEN = '\n)]} whoosh_has_broken_this_file {[(\n';

/** It gets no secret, and neither reads nor writes a shared cache. Its tools stay in `folder` for the next call. */
export async function verifySetup(options: SetupOptions, commit: string): Promise<SetupVerdict> {
  const { repository, plan } = options;
  const run = await runAlone(options, { commit, checks: plan.checks, label: 'with the proposed file' });
  const { files, notices } = await readTestFiles(repository, commit);
  const first = judgeSetup(plan, run, files);
  if (first.problems.length > 0) return first;

  const tests = [...run.outcomes].flatMap(([check, { inFiles, inOutput }]) =>
    (inFiles ?? inOutput) ? [check] : [],
  );
  // A build of the broken tests fails. After a guessed step, the checks run nevertheless.
  const { install, setup } = plan;
  const lenient = {
    ...plan,
    install: install && { ...install, isGuessed: true },
    setup: setup && { ...setup, isGuessed: true },
  };
  const control = await runAlone(
    { ...options, plan: lenient },
    {
      commit: await breakFiles(repository, commit, files),
      checks: tests,
      label: 'with broken test files, where it must fail',
    },
  );
  if (control.outcomes.size === 0)
    return { ...first, problems: ['A second checkout could not be prepared.', ...control.missing] };
  const verdict = judgeSetup(plan, run, files, control.outcomes);
  return { ...verdict, warnings: [...verdict.warnings, ...notices] };
}

/** Judges a run of a plan that people have accepted, which needs no control run. */
export async function examineSetup(
  repository: Repository,
  commit: string,
  plan: EnvironmentPlan,
  run: CommitRun,
): Promise<SetupVerdict> {
  return judgeSetup(plan, run, (await readTestFiles(repository, commit)).files);
}

/** Without a default branch, no install gets a secret. */
export function unreviewedOptions(
  options: Omit<EnvironmentOptions, 'cache' | 'defaultBranch'>,
): EnvironmentOptions {
  const cache = new Cache({
    folder: join(options.folder, 'cache'),
    isShared: false,
    mibMax: Infinity,
    log: options.log,
  });
  return { ...options, cache, defaultBranch: undefined };
}

async function runAlone(options: SetupOptions, request: Omit<RunRequest, 'reason'>): Promise<CommitRun> {
  await using verifier = new Verifier({ ...options, ...unreviewedOptions(options), store: undefined });
  return await verifier.run({ ...request, reason: 'checks', skipsInstallCache: true });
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
    ...source.filter((path) => findLanguage(path)?.inlineTests),
  ];
  const files: TestFile[] = [];
  for (const [index, path] of paths.slice(0, FILES_READ_MAX).entries()) {
    const text = (await repository.read(commit, path)) ?? '';
    const titles = readTests(path, text).cases.map(({ name }) => name);
    if (titles.length > 0 || (index < test.length && isTestName(baseName(path))))
      files.push({ path, titles, text });
  }
  const notices =
    paths.length > FILES_READ_MAX
      ? [`WHOOSH has searched only ${FILES_READ_MAX} of ${paths.length} files for tests.`]
      : [];
  return { files, notices };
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
  return await repository.line(['commit-tree', await repository.apply(commit, changes), '-p', commit], {
    input: 'only for a control run',
  });
}
