/** Divides a change into its tests and the rest. */
import { type Names, shareBuildFile } from './build-files.ts';
import { baseName, type ChangedFile, linesOnlyIn, mentions, stemOf, subtract } from './changed-file.ts';
import { codeLines } from './code-lines.ts';
import { examplesIn, graftExamples } from './doc-examples.ts';
import { type FileRole, listsDependencies, roleOf } from './file-roles.ts';
import { declaredModules, graftTests, isRustTestModule, rustModuleOf, splitSource } from './inline-tests.ts';
import { isNewOrChanged, isSimilar, matchTests, type TestPair } from './match-tests.ts';
import { readTests, type TestCode } from './test-cases.ts';

/** For a source file, the texts are only its tests. */
export interface TestFile extends ChangedFile {
  readonly role: FileRole;
  /** Set when the file is deleted, and its content is in this new one. */
  readonly movedTo: string | undefined;
  /** The code outside of single tests. That of a moved file is compared at its new place. */
  readonly rest: { readonly before: TestCode; readonly after: TestCode };
  /** Whether it has something to run that the base lacks. */
  readonly hasNewContent: boolean;
}

export interface Change {
  readonly files: readonly ChangedFile[];
  readonly testFiles: readonly TestFile[];
  /** The single tests of these files. */
  readonly pairs: readonly TestPair[];
  /** The new and changed ones among them. */
  readonly tests: readonly TestCode[];
  /** What is neither a test nor documentation. For a source file with tests, the texts are the code without them. */
  readonly product: readonly ChangedFile[];
  readonly names: Names;
  /** What the base gets: the file of the change as it is, or this text. */
  readonly edits: ReadonlyMap<string, string | typeof WHOLE>;
  /** The files whose change may make a check do something else. */
  readonly changedCommands: readonly string[];
  /** The change from the head to the base. Its edits give the head the tests of the base. */
  readonly undo?: Change;
}

export const WHOLE = Symbol('the file of the change');

export interface CheckFacts {
  /** The command lines of the checks, and the scripts that these start. */
  readonly commands: string;
  /** Whether the base has no checks, and these were recognised in the change. */
  readonly areNew: boolean;
  /** The files that the product needs, whatever their names are. */
  readonly shipped?: readonly string[];
  /** Whether the checks have run this test. */
  readonly hasRun?: (test: TestCode) => boolean;
}

export function divideChange(files: readonly ChangedFile[], checks: CheckFacts): Change {
  const roles = rolesOf(files, checks);
  const reversed = new Map(
    [...roles].map(([file, role]) => [{ ...file, before: file.after, after: file.before }, role]),
  );
  return { ...divide(roles, checks), undo: divide(reversed, { ...checks, areNew: false }) };
}

function divide(roles: ReadonlyMap<ChangedFile, FileRole>, checks: CheckFacts): Change {
  const files = [...roles.keys()];
  const having = (...wanted: FileRole[]) =>
    files.filter((file) => wanted.includes(roles.get(file) ?? 'source'));
  const sources = having('source').map(split);
  const inline = sources.filter(({ tests }) => tests.before?.trim() !== tests.after?.trim());
  const whole = having('test', 'helper', 'data');
  const { testFiles, pairs } = compareTests([
    ...whole.map((file) => ({ ...file, role: roles.get(file) ?? 'test' })),
    ...inline.map(({ tests }) => ({ ...tests, role: 'source' as const })),
  ]);
  const isListed = ({ before, after }: ChangedFile) => before === undefined || after === undefined;
  const names: Names = {
    commands: checks.commands,
    tests: [
      ...whole
        .filter(isListed)
        .flatMap(({ path }) => [stemOf(path), ...path.split('/').slice(1, -1).slice(-1)]),
      ...pairs.flatMap(({ before, after }) =>
        after !== undefined && before?.name !== after.name ? after.name : [],
      ),
    ],
    sources: having('source')
      .filter(isListed)
      .map(({ path }) => stemOf(path)),
  };
  const edits = new Map<string, string | typeof WHOLE>(
    [...whole, ...having('runner')].map(({ path }) => [path, WHOLE]),
  );
  graftInlineTests(having('source'), testFiles, edits);
  for (const { path, before, after, isOpaque } of having('source')) {
    if (before === undefined || after === undefined || isOpaque) continue;
    const text = graftExamples(path, (edits.get(path) as string | undefined) ?? before, after);
    if (text !== before) edits.set(path, text);
  }
  const changedCommands = having('runner').map(({ path }) => path);
  for (const file of having('build')) {
    const { text, changesCommand } = shareBuildFile(file, names);
    if (text !== file.before) edits.set(file.path, text === file.after || text === undefined ? WHOLE : text);
    if (changesCommand) changedCommands.push(file.path);
  }
  // The first tests of a repository come with their runner.
  if (checks.areNew)
    for (const { path } of files)
      if (roleOf(path) === 'build' || listsDependencies(path)) edits.set(path, WHOLE);
  const product = [
    ...sources.map(({ code }) => code).filter(({ before, after }) => before?.trim() !== after?.trim()),
    ...having('build').filter(({ path }) => edits.get(path) !== WHOLE),
  ];
  const tests = pairs.filter(isNewOrChanged).flatMap(({ after }) => after ?? []);
  return { files, testFiles, pairs, tests, product, names, edits, changedCommands };
}

function rolesOf(
  files: readonly ChangedFile[],
  { commands, shipped = [], hasRun }: CheckFacts,
): Map<ChangedFile, FileRole> {
  const rust = files.filter(({ path }) => path.endsWith('.rs'));
  const testModules = rust.flatMap(({ path, after = '' }) => declaredModules(splitSource(path, after).tests));
  const refine = ({ path, before, after }: ChangedFile): FileRole => {
    const role = roleOf(path);
    if (shipped.includes(path)) return 'source';
    if (role !== 'source') return role;
    const { cases } = readTests(path, after);
    const isRun = cases.length > 0 && cases.every((test) => test.assertions.length > 0 && hasRun?.(test));
    if (isRun && splitSource(path, after ?? '').tests === '') return 'test';
    if (path.endsWith('.rs') && isRustTestModule(after ?? before ?? '')) return 'test';
    if (testModules.includes(rustModuleOf(path) ?? '')) return 'helper';
    const isScript =
      /(?:^|\/)(?:scripts?|\.?ci|tools|hack)\/|(?:^|\/)(?:ci|check|verify|run)[\w-]*\.(?:ba)?sh$/.test(path);
    return isScript && mentions(commands, baseName(path)) ? 'build' : role;
  };
  return new Map(files.map((file) => [file, refine(file)]));
}

function split(file: ChangedFile): { tests: ChangedFile; code: ChangedFile } {
  const { path } = file;
  const [before, after] = [file.before, file.after].map((text) =>
    text === undefined ? text : splitSource(path, text),
  );
  // Cargo runs the examples by itself.
  const examples = (text = '') => (path.endsWith('.rs') ? examplesIn(path, text) : []);
  const testsOf = (tests = '', text?: string) => [tests, ...examples(text)].join('\n').trim() || undefined;
  return {
    tests: { path, before: testsOf(before?.tests, file.before), after: testsOf(after?.tests, file.after) },
    code: { ...file, before: before?.code, after: after?.code },
  };
}

function compareTests(files: readonly (ChangedFile & { readonly role: FileRole })[]) {
  const read = (file: (typeof files)[number], text: string | undefined) =>
    readTests(file.path, file.role === 'data' || file.isOpaque ? '' : text);
  const parsed = files.map((file) => ({
    file,
    before: read(file, file.before),
    after: read(file, file.after),
  }));
  const pairs = matchTests(
    parsed.flatMap(({ before }) => before.cases),
    parsed.flatMap(({ after }) => after.cases),
  );
  const origins = new Map<(typeof parsed)[number], (typeof parsed)[number]>();
  for (const gone of parsed.filter(({ file }) => file.after === undefined)) {
    const added = parsed.filter((each) => each.file.before === undefined && !origins.has(each));
    const lines = ({ path }: ChangedFile, text: string | undefined) => codeLines(path, text);
    const target =
      added.find(({ file }) => file.after === gone.file.before) ??
      added.find(({ file }) =>
        pairs.some(({ before, after }) => before?.path === gone.file.path && after?.path === file.path),
      ) ??
      added.find(({ file }) => isSimilar(lines(file, file.after), lines(gone.file, gone.file.before)));
    if (target !== undefined) origins.set(target, gone);
  }
  const testFiles = parsed.map((entry): TestFile => {
    const { file, after } = entry;
    const origin = origins.get(entry) ?? entry;
    const rest = { before: origin.before.rest, after: after.rest };
    // The imports and titles around moved tests are nothing new to run.
    const hasOnlyMovedTests = after.cases.length > 0 && file.before === undefined;
    const hasNewContent =
      file.role === 'data' || file.isOpaque
        ? linesOnlyIn(file.after, origin.file.before).length > 0
        : pairs.some((pair) => pair.after?.path === file.path && isNewOrChanged(pair)) ||
          (hasOnlyMovedTests
            ? hasNewExpectations(rest)
            : subtract(rest.after.tokens, rest.before.tokens).length > 0);
    const movedTo = [...origins].find(([, gone]) => gone === entry)?.[0].file.path;
    // `test_utils.py` can be either.
    const role =
      file.role === 'helper' && entry.before.cases.length + after.cases.length > 0 ? 'test' : file.role;
    return { ...file, role, movedTo, rest, hasNewContent };
  });
  return { testFiles, pairs };
}

export function hasNewExpectations({ before, after }: TestFile['rest']): boolean {
  return subtract([...after.assertions, ...after.rows], [...before.assertions, ...before.rows]).length > 0;
}

function graftInlineTests(
  sources: readonly ChangedFile[],
  testFiles: readonly TestFile[],
  edits: Map<string, string | typeof WHOLE>,
): void {
  const texts = new Map<string, string>();
  for (const { path, before, after } of sources) {
    const tests = testFiles.find((file) => file.path === path);
    if (tests !== undefined && after !== undefined && (before !== undefined || tests.hasNewContent))
      texts.set(path, graftTests(path, before ?? '', after));
  }
  // The compiler reads a new Rust file only when its parent declares it, and that parent can be new too.
  const pending = sources.filter(({ path, before }) => before === undefined && texts.has(path));
  for (const child of pending) {
    const name = rustModuleOf(child.path) ?? '';
    const parent = sources.find(
      ({ before = '', after = '' }) =>
        declaredModules(after).includes(name) && !declaredModules(before).includes(name),
    );
    if (parent === undefined) continue;
    if (parent.before === undefined && !pending.includes(parent)) pending.push(parent);
    texts.set(parent.path, `${texts.get(parent.path) ?? parent.before ?? ''}\n#[cfg(test)]\nmod ${name};\n`);
  }
  for (const [path, text] of texts) edits.set(path, text);
}
