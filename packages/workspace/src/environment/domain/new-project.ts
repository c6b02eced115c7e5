import { isPlanFile } from '@whoosh/repository-rules/plans';

/** Matches the first files of a new repository, such as `README.md` and `.gitignore`. */
const FIRST_FILES = /^(?:\.[^/]+|(?:readme|licen[cs]e|copying)[^/]*|.*\.md)$/i;

/** Whether a commit has nothing yet on which an install or a check could work. */
export function hasNoCode(paths: readonly string[]): boolean {
  return paths.every((path) => isPlanFile(path) || FIRST_FILES.test(path));
}
