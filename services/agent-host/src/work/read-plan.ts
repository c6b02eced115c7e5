import { RULES_FILE } from '@whoosh/agent-profiles';
import {
  type EnvironmentPlan,
  filesToRead,
  planEnvironment,
  readRulesFile,
  type RulesFile,
} from '@whoosh/repository-rules';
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
