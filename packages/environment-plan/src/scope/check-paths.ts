/** What the `paths` of checks mean for a change. */
import { isBuildFile, listsDependencies } from '@whoosh/ecosystems';
import { pathList } from '@whoosh/stdx';
import { RULES_FILE, type RulesFile } from '@whoosh/repository-rules';
import { pathFilter } from '../repository/path-filter.ts';
import { type Check } from '../plan/plan.ts';
import { VERSION_FILES } from '../facts/manifests/version-files.ts';

const NOTICES_MAX = 5;
/** Matches `guide.md`, `docs/cart.png`, `LICENSE`, `.gitignore` and `.gitea/CODEOWNERS`. */
const NEEDS_NO_CHECK =
  /\.(?:mdx?|markdown|rst|adoc)$|(?:^|\/)(?:docs?\/.*\.(?:txt|png|jpe?g|gif|svg|webp|pdf)|(?:README|CHANGELOG|LICEN[CS]E(?:-[A-Z]+)?|COPYING|NOTICE|AUTHORS|CODEOWNERS)(?:\.txt)?|\.(?:gitignore|editorconfig|mailmap))$/;

/** Without a change, and with other rules or versions of tools, every check is needed. */
export function concerns({ paths }: Pick<Check, 'paths'>, changed: readonly string[]): boolean {
  return (
    paths === undefined ||
    changed.length === 0 ||
    changed.some(concernsAll) ||
    changed.some(pathFilter(paths))
  );
}

function concernsAll(path: string): boolean {
  return path === RULES_FILE || VERSION_FILES.includes(path);
}

/** Returns the changed files, other than documentation, that the paths of no check include. A recognised linter covers nothing beside tests. */
export function outsideOfPaths(checks: readonly Check[], changed: readonly string[]): string[] {
  const tests = checks.filter(({ isLinter }) => !isLinter);
  const filters = (tests.length > 0 ? tests : checks).map(({ paths = [] }) => pathFilter(paths));
  return changed
    .filter((path) => !concernsAll(path) && !filters.some((includes) => includes(path)))
    .filter((path) => !NEEDS_NO_CHECK.test(path) || isBuildFile(path) || listsDependencies(path));
}

/** A misspelt pattern would keep its check from running. */
export function unmatchedPathNotices({ checks = [] }: RulesFile, files: readonly string[]): string[] {
  return checks
    .values()
    .filter((check) => typeof check !== 'string')
    .flatMap(({ name, paths = [] }) => {
      const unmatched = [paths].flat().filter((it) => !files.some(pathFilter([it.replace(/^!/, '')])));
      if (unmatched.length === 0) return [];
      return [
        `\`${RULES_FILE}\`: no file matches ${pathList(unmatched)} in the \`paths\` of the check ${pathList([name])}. Patterns begin at the root of the repository.`,
      ];
    })
    .take(NOTICES_MAX)
    .toArray();
}
