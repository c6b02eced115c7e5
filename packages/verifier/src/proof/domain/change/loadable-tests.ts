/** One test that does not compile, or one failed import, stops all tests of a file or package. Without it, the others can be judged. */
import {
  findLanguage,
  findRejectedLines,
  findSyntax,
  withoutFailedImports,
} from '@whoosh/ecosystems/languages';
import { type Change, WHOLE } from './change.ts';
import { endOfBlock, indentOf, readLines } from './code-lines.ts';

/** A blank line, `{`, `) {`, a comment and `#ifdef DEBUG` are never the first line of a block. */
const NO_HEADER = /^\s*(?:$|[{)]|\/[/*]|#\s*\w)/;
/** No language accepts this line. */
const BROKEN_LINE = '\n)( "this file is broken on purpose\n';

export interface LoadableTests {
  readonly edits: Change['edits'];
  /** The names whose imports were left out. */
  readonly removed: readonly string[];
}

/**
 * Removes from each test file the imports that have failed, and the blocks that the compiler has rejected. Returns undefined when a further run
 * would show nothing: the output names no such error, or each new and changed test is gone or needs a removed import.
 */
export function withoutUnloadable(
  change: Change,
  before: LoadableTests,
  output: string,
): LoadableTests | undefined {
  const edits = new Map(before.edits);
  const removed = [...before.removed];
  let hasChanged = false;
  const textOf = (path: string): string => {
    const edit = edits.get(path);
    return (edit === WHOLE ? change.files.find((file) => file.path === path)?.after : edit) ?? '';
  };
  for (const { path } of change.testFiles.filter(({ role, isOpaque }) => role !== 'data' && !isOpaque)) {
    const text = textOf(path);
    const imported = withoutFailedImports(path, text, output);
    removed.push(...imported.removed);
    const rest = withoutBlocks(path, imported.text, findRejectedLines(path, output));
    if (rest === text) continue;
    edits.set(path, rest);
    hasChanged = true;
  }
  const isLeft = change.tests.some(
    ({ path, name, tokens }) =>
      textOf(path).includes(name) && !tokens.some((token) => removed.includes(token)),
  );
  return hasChanged && isLeft ? { edits, removed } : undefined;
}

/**
 * Empties the function, test or import around each of these lines, with its attributes. The search goes up through the enclosing blocks, and takes
 * the outermost one that is no group, such as a class or a suite.
 */
function withoutBlocks(path: string, text: string, indexes: readonly number[]): string {
  const { groups, attributes } = findSyntax(path).tests;
  const kept = text.split('\n');
  const lines = readLines(path, text);
  const lineAt = (index: number): string => lines[index]?.text ?? '';
  for (const index of indexes.filter((each) => lineAt(each) !== '')) {
    let [start, indent] = [index, indentOf(lineAt(index))];
    for (let above = index - 1; above >= 0; above -= 1) {
      const line = lineAt(above);
      if (indentOf(line) >= indent || NO_HEADER.test(line) || lines[above]?.isInLiteral) continue;
      indent = indentOf(line);
      if (!groups.test(line)) start = above;
    }
    const end = endOfBlock(lines, start);
    while (attributes.test(lineAt(start - 1))) start -= 1;
    kept.fill('', start, end);
  }
  return kept.join('\n');
}

/** The edits of a control run: each test file with new content gets a syntax error. */
export function withBrokenTests({ edits, testFiles }: Change): Change['edits'] {
  const broken = new Map(edits);
  for (const { path, after = '', hasNewContent } of testFiles) {
    const edit = edits.get(path);
    if (!hasNewContent || edit === undefined) continue;
    // A script can end before its last line, so the text is replaced, unless its first lines decide whether it is compiled.
    broken.set(
      path,
      findLanguage(path)?.hasBuildConstraints && edit === WHOLE ? after + BROKEN_LINE : BROKEN_LINE,
    );
  }
  return broken;
}
