/**
 * Finds the changed source that no guessed check covers. A file belongs to the nearest folder with a manifest of its language. That project is
 * covered when it has a check, when it is a member of a project with a check, or when the output of the checks shows that they have entered it.
 */
import { isListedFolder, SOURCE_KINDS, type SourceKind } from '@whoosh/ecosystems';
import { baseName } from '@whoosh/stdx';
import { type CheckedProject } from '../plan/plan.ts';
import { mayHoldProduct } from '../facts/manifests/project-folders.ts';
import { foldersAbove, isWithin, parentFolder } from '../repository/repository-folder.ts';

/** Matches `README.md`, `.editorconfig` and `testdata/a.json`. */
const NO_SOURCE =
  /\.(?:mdx?|rst|adoc|png|jpe?g|gif|svg|webp|ico)$|(?:^|\/)(?:\.|LICEN[CS]E|(?:testdata|fixtures|__fixtures__|vendor)\/)/;
/** Matches the paths below `tests/`, and names with `test_` or `.spec.`. */
const TEST_FILE = /(?:^|\/)(?:(?:tests?|__tests__|spec)\/|tests?[_.])|[._-](?:test|spec)\.\w+$/;

/** Such a list has the tools for the documentation, and makes its folder no project. */
const LISTS_TOOLS = /(?:^|\/)(?:docs?|documentation)\/requirements[^/]*\.txt$/;

export interface CoverageFacts {
  /** The projects whose checks count. */
  readonly projects: readonly CheckedProject[];
  readonly changed: readonly string[];
  /** All files of the changed commit. */
  readonly paths: readonly string[];
  /** The output of the checks, and the names of their tests. */
  readonly reported: string;
}

/** Returns the changed files by the folders of their projects. Outside of such a folder, the first part of the path stands for it. */
export function findUncovered(facts: CoverageFacts): Map<string, string[]> {
  const paths = facts.paths.filter((path) => !LISTS_TOOLS.test(path));
  const manifests = new Map(
    SOURCE_KINDS.map((language) => [
      language,
      new Set(paths.filter((path) => language.manifest.test(baseName(path))).map(parentFolder)),
    ]),
  );
  const testFiles = facts.paths.filter((path) => TEST_FILE.test(path));
  const known = new Map<string, boolean>();
  const covers = (folder: string, language: SourceKind): boolean =>
    known.getOrInsertComputed(`${language.ending.source} ${folder}`, () =>
      isCovered(folder, language, facts, testFiles),
    );
  const uncovered = new Map<string, string[]>();
  for (const path of facts.changed.filter((each) => !NO_SOURCE.test(each))) {
    const [top = path] = path.split('/');
    const own = SOURCE_KINDS.find(
      ({ ending, manifest }) => ending.test(path) || manifest.test(baseName(path)),
    );
    const languagesIn = (folder: string): SourceKind[] =>
      (own ? [own] : SOURCE_KINDS).filter((language) => manifests.get(language)?.has(folder));
    const folder = foldersAbove(path).find((each) => languagesIn(each).length > 0);
    if (!folder && (own === undefined || !mayHoldProduct(top))) continue;
    const isChecked =
      folder === undefined
        ? facts.projects.some(
            (project) => isWithin(path, project.folder) && (own?.isEmbedded || hasLanguage(project, own)),
          )
        : languagesIn(folder).some((language) => covers(folder, language));
    if (!isChecked) uncovered.getOrInsert(folder || top, []).push(path);
  }
  return uncovered;
}

function isCovered(
  folder: string,
  language: SourceKind,
  { projects, reported }: CoverageFacts,
  testFiles: readonly string[],
): boolean {
  const above = projects.filter((project) => isWithin(folder, project.folder));
  if (above.some(({ extension }) => extension === undefined)) return true;
  if (above.some((project) => project.folder === folder && hasLanguage(project, language))) return true;
  const allTests = testFiles.filter((path) => language.ending.test(path));
  const tests = allTests.filter((path) => isWithin(path, folder));
  return above.some((project) => {
    const prefix = project.folder && `${project.folder}/`;
    const inside = folder.slice(prefix.length);
    const isMember = hasLanguage(project, language) && isListedFolder(inside, project.members);
    const hasCommonTests = allTests.some((path) => path.startsWith(`${prefix}test`));
    if (isMember && (language.isCompiled || tests.length > 0 || hasCommonTests)) return true;
    // For example, npm prints a script such as `> cd client && npm test`, and pytest names `api/test_tax.py` as `api.test_tax`.
    const words =
      reported.match(/^[>$] .*/gm)?.flatMap((line) => line.split(/\/?(?:[\s=;]|$)(?:\.\/)?/)) ?? [];
    const stems = tests.map((path) => path.slice(prefix.length).replace(/\.\w+$/, ''));
    const isNamed = (stem: string): boolean =>
      reported.includes(`${stem}.`) || reported.includes(`${stem.replaceAll('/', '.')} ›`);
    return (inside !== '' && words.includes(inside)) || stems.some(isNamed);
  });
}

function hasLanguage({ extension }: CheckedProject, language: SourceKind | undefined): boolean {
  return extension === undefined || language?.ending.test(extension) === true;
}
