/** The branches and the folder of a plan, and what a further council changes there. */
import { type Commit } from '@whoosh/forge';
import {
  type DocumentKind,
  FILE_NAMES,
  type PlanFile,
  PLANS_FOLDER,
  TESTS_FOLDER,
} from '@whoosh/repository-rules/plans';
import { branchName } from '../../../base/domain/branch-name.ts';

/** The texts of files by their paths. */
export type Files = ReadonlyMap<string, string>;

/** `whoosh/7-kickoff`, for the second attempt `whoosh/7-kickoff.2`. */
export function kickoffBranch(issue: number, attempt: number, prefix: string | undefined): string {
  return branchName(issue, 'kickoff', attempt, prefix);
}

/** Gitea finds only the oldest pull request of a branch, so each council has its own name. */
export function amendmentBranch(
  { issue, attempt }: { readonly issue: number; readonly attempt: number },
  planNumber: number,
  prefix: string | undefined,
): string {
  return branchName(issue, `amendment ${planNumber}`, attempt, prefix);
}

/** `docs/kickoff/7-link-shortener`. Each attempt has its own folder, because the repository may have the files of an earlier plan. */
export function planFolder(issue: number, title: string, attempt: number): string {
  return `${PLANS_FOLDER}/${branchName(issue, projectName(title), attempt, '')}`;
}

export function testsPath(folder: string): string {
  return `${folder}/${FILE_NAMES.gate_tests[0]}`;
}

/** The title of a Design Brief without these words. */
export function projectName(title: string): string {
  return title.replace(/^[^\p{L}\p{N}]*design brief[^\p{L}\p{N}]*/iu, '') || title;
}

/** The document that a file belongs to, whatever its extension is. Undefined for a file that a person has added to the folder. */
export function kindOfFile(
  folder: string,
  path: string,
  kinds: readonly DocumentKind[],
): DocumentKind | undefined {
  if (!path.startsWith(`${folder}/`)) return undefined;
  const name = path.slice(folder.length + 1);
  const stem = name.startsWith(`${TESTS_FOLDER}/`) ? 'gate-tests' : name.replace(/\.[a-z0-9]+$/i, '');
  return kinds.find((kind) => kind.replaceAll('_', '-') === stem);
}

export function findPlanPath(folder: string, paths: readonly string[]): string | null {
  return paths.find((path) => kindOfFile(folder, path, ['scaffold_plan']) !== undefined) ?? null;
}

export interface PlanChanges {
  /** The files that the council has changed, added or removed. */
  readonly changed: readonly string[];
  readonly removed: readonly string[];
  /** Those of them that somebody else has changed in another way. */
  readonly conflicts: readonly string[];
  /** What the branch still lacks. Undefined when it has everything. */
  readonly commit: Pick<Commit, 'files' | 'removes'> | undefined;
}

/**
 * @param before the files when the council began
 * @param now the files that the branch has
 */
export function planChanges(before: Files, now: Files, wanted: readonly PlanFile[]): PlanChanges {
  const after: Files = new Map(wanted.map(({ path, content }) => [path, content]));
  const differ = (a: Files, b: Files) => (path: string) => a.get(path)?.trimEnd() !== b.get(path)?.trimEnd();
  const changed = [...new Set([...after.keys(), ...before.keys()])].filter(differ(before, after));
  const lacking = changed.filter(differ(now, after));
  const files = wanted
    .filter(({ path }) => lacking.includes(path))
    .map((file) => ({ ...file, replaces: now.has(file.path) }));
  return {
    changed,
    removed: changed.filter((path) => !after.has(path)),
    conflicts: lacking.filter(differ(before, now)),
    commit: lacking.length === 0 ? undefined : { files, removes: lacking.filter((path) => !after.has(path)) },
  };
}
