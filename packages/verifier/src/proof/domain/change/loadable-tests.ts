/** One test that does not compile, or one failed import, stops all tests of a file or package. Without it, the others can be judged. */
import { type Change, WHOLE } from './change.ts';
import { baseName, mentions, stemOf } from './changed-file.ts';
import { endOfBlock, indentOf } from './code-lines.ts';

const CONTAINER =
  /^\s*(?:(?:pub\S*|public|final|static|export|abstract) )*(?:class|mod|impl|namespace|object|describe|context|suite)\b|^import \($/;
const IMPORT =
  /^(?:import\b[^;'"]*['"][^'"]+['"];?|(?:const|let|var) [^=;]+= require\([^)]*\)[.\w]*;?|from \S+ import (?:\([^)]*\)|.*)|import .*)/gm;
const MISSING_EXPORT = /(?:cannot import name|provide an export named|Named export) '(\w+)'/g;
const MISSING_MODULE =
  /(?:No module named|Cannot find module|Failed to (?:resolve import|load url)) ['"]?([^\s'"]+)/g;

export interface LoadableTests {
  readonly edits: Change['edits'];
  /** The names whose imports were left out. */
  readonly removed: readonly string[];
}

/** Leaves out what the errors in the output are about. Undefined when that is nothing, or when no new or changed test is left. */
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
    const rest = withoutBlocks(withoutImports(text, output, removed), errorLines(path, output));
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

function withoutImports(text: string, output: string, removed: string[]): string {
  const found = (pattern: RegExp) => [...output.matchAll(pattern)].map(([, name = '']) => name);
  const modules = found(MISSING_MODULE).map((name) =>
    name.includes('/') ? stemOf(name) : (name.split('.').at(-1) ?? ''),
  );
  const names = found(MISSING_EXPORT);
  return text.replaceAll(IMPORT, (statement) => {
    const [, pythonSource, scriptSource] =
      /^(?:from|import) ([\w.]+)(?: import| as|$)|['"]([^'"]+)['"]/.exec(statement) ?? [];
    const source = pythonSource?.split('.').at(-1) ?? stemOf(scriptSource ?? '');
    const shorter = names
      .reduce(
        (rest, name) => rest.replace(new RegExp(`(?<![\\w./'"-])${name}\\b(?! import)(?: as \\w+)? *,?`), ''),
        statement,
      )
      .replace(/, *$/, '');
    const rest = modules.includes(source) || /import[\s()]*$/.test(shorter) ? '' : shorter;
    const words = statement.replaceAll(/['"].*?['"]|^from \S+/g, '').match(/\w+/g) ?? [];
    removed.push(
      ...words.filter(
        (word) => !mentions(rest, word) && !/^(?:import|from|as|const|let|var|require)$/.test(word),
      ),
    );
    // The numbers of the other lines stay.
    return rest + '\n'.repeat(statement.split('\n').length - rest.split('\n').length);
  });
}

/** The indexes of the lines that a compiler rejects. Rust names the place in the line after the error. */
function errorLines(path: string, output: string): number[] {
  const lines = output.split('\n');
  return lines.flatMap((line, index) => {
    if (!line.includes(baseName(path))) return [];
    const [, printed = '', number] = /([\w./-]+\.\w+)(?::\[?|\()(\d+)[:,]/.exec(line) ?? [];
    const isError = path.endsWith('.go')
      ? /\.go:\d+:\d+: /.test(line)
      : /^\[ERROR\].*:\[\d|\d\)?:? (?:- )?(?:fatal )?error\b|^e: /.test(line) ||
        (/^\s*--> /.test(line) && lines[index - 1]?.startsWith('error'));
    const isHere =
      `/${printed}`.endsWith(`/${path}`) || `/${path}`.endsWith(`/${printed.replace(/^\.\//, '')}`);
    return isError && isHere ? [Number(number) - 1] : [];
  });
}

/** Empties the function, test or import around each of these lines. */
function withoutBlocks(text: string, indexes: readonly number[]): string {
  const lines = text.split('\n');
  // An empty line ends no block.
  const shape = lines.map((line) => (line.trim() === '' ? ' '.repeat(1_000) : line.trimEnd()));
  for (const index of indexes.filter((each) => each < lines.length)) {
    let [start, indent] = [index, indentOf(shape[index] ?? '')];
    for (let above = index - 1; above >= 0; above -= 1) {
      const line = shape[above] ?? '';
      if (indentOf(line) >= indent || /^\s*(?:[{)]|\/[/*]|#\s*\w)/.test(line)) continue;
      indent = indentOf(line);
      if (!CONTAINER.test(line)) start = above;
    }
    const end = endOfBlock(shape, start);
    while (/^\s*(?:@\w|#\[)/.test(shape[start - 1] ?? '')) start -= 1;
    lines.fill('', start, end);
  }
  return lines.join('\n');
}
