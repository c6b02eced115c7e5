import { RULES_FILE } from '@whoosh/agent-profiles';
import {
  type EnvironmentPlan,
  filesToRead,
  planEnvironment,
  readRulesFile,
  type RulesFile,
} from '@whoosh/repository-rules';
import { assert, canonicalJson } from '@whoosh/stdx';
import { type WorkRepository } from '../git/work-repository.ts';

export interface ReadPlan {
  readonly file: RulesFile;
  /** The text of `.whoosh.yaml`. */
  readonly source: string | undefined;
  readonly plan: EnvironmentPlan;
}

/** Reads the rules of a commit, and completes them by its other files. Returns the problem when `.whoosh.yaml` is invalid. */
export async function readPlan(repository: WorkRepository, commit: string): Promise<ReadPlan | string> {
  const source = await repository.read(commit, RULES_FILE);
  const file = readRulesFile(source);
  return typeof file === 'string' ? file : { file, source, plan: await planOf(repository, commit, file) };
}

/** Only the limits of a commit, with a plan that runs no command. An invalid file sets none: a question can be about that file. */
export async function bareRules(repository: WorkRepository, commit: string): Promise<ReadPlan> {
  const source = await repository.read(commit, RULES_FILE);
  const [file, empty] = [readRulesFile(source), readRulesFile('')];
  assert(typeof empty !== 'string', 'an empty file is valid');
  const plan = planEnvironment(empty, { paths: [], texts: new Map() });
  return { file: typeof file === 'string' ? empty : file, source, plan };
}

export async function planOf(
  repository: WorkRepository,
  commit: string,
  file: RulesFile,
): Promise<EnvironmentPlan> {
  const paths = await repository.paths(commit);
  const texts = new Map<string, string>();
  for (const path of filesToRead(paths)) {
    const text = await repository.read(commit, path);
    if (text !== undefined) texts.set(path, text);
  }
  return planEnvironment(file, { paths, texts });
}

/**
 * The plan for the checks of a change. It is that of the base, unless the change brings the first tests of a repository.
 *
 * @param isStep whether the change is a step of a project. It can also bring the first manifest, while the checks are declared already
 */
export async function planOfChange(
  repository: WorkRepository,
  head: string,
  { file, plan }: ReadPlan,
  isStep: boolean,
): Promise<EnvironmentPlan> {
  const isUnchecked = plan.checks.length === 0;
  if (!isUnchecked && !(isStep && plan.install === undefined)) return plan;
  const own = await planOf(repository, head, file);
  if (isUnchecked && own.checks.length > 0) return own;
  const withChecks = { ...own, checks: plan.checks };
  return isStep && canonicalJson(withChecks) !== canonicalJson(plan) ? withChecks : plan;
}
