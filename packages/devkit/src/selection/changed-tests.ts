/** Chooses the files of `make test-changed`. */
import {
  findMergeBase,
  listChangedFiles,
  listTestFiles,
  openSelector,
  startsOf,
  type TestFile,
} from './checkout.ts';

const NAMED_FILES_MAX = 3;

/** Compares the working tree with the commit at which it has left `base`. The tidy tests read every file, so they are always chosen. */
export async function chooseChangedTests(
  root: string,
  base: string,
  projects: readonly string[],
): Promise<TestFile[]> {
  const commit = findMergeBase(root, base);
  const all = await listTestFiles(root, process.env['TEST_SUITE']);
  const tests = all.filter(({ project }) => projects.includes(project));
  if (commit === undefined) {
    console.log(
      `All tests run, because this clone has no commit in common with ${base}. BASE names another branch.`,
    );
    return tests;
  }
  const changed = listChangedFiles(root, commit);
  const selection = openSelector(root, changed)(changed);
  const chosen = tests.filter(
    (test) => test.project === 'tidy' || selection.causes(startsOf(test)).length > 0,
  );
  const named = selection.forAll.slice(0, NAMED_FILES_MAX).join(', ');
  console.log(
    `The change since ${base} can affect ${chosen.length} of ${tests.length} test files.` +
      (named && ` Any test can depend on ${named}.`),
  );
  return chosen;
}
