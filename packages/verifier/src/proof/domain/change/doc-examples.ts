/** Tests in documentation comments: the code blocks of Rust, and the `>>>` lines of Python. */

interface Documentation {
  readonly start: number;
  readonly text: string;
}

/** The groups are the documentation, which can be empty, and the name of what it describes. */
const RUST_ITEM =
  /^(?<text>(?:[ \t]*\/\/\/.*\n)*)(?:[ \t]*#\[.*\n)*[ \t]*(?:pub\S* )?(?:(?:const|async|unsafe) )*(?:fn|struct|enum|trait|type|const|static|mod|macro_rules!) (?<name>\w+)/dgm;
const RUST_MODULE = /^(?<text>(?:\/\/!.*\n)+)/dgm;
const PYTHON_ITEM =
  /^[ \t]*(?:async )?(?:def|class) (?<name>\w+)[^]{0,1000}?:[ \t]*\r?\n(?<text>(?:[ \t]*r?"""[^]*?"""[ \t]*\r?\n)?)/dgm;

/** The lines of all examples. */
export function examplesIn(path: string, text: string): string[] {
  return [...findDocumentation(path, text).values()].flatMap((each) => examplesOf(each.text));
}

/** The code of `target` with the examples of `source`, for all that both have. */
export function graftExamples(path: string, target: string, source: string): string {
  const wanted = findDocumentation(path, source);
  const places = [...findDocumentation(path, target)].toSorted(([, a], [, b]) => b.start - a.start);
  return places.reduce((code, [key, { start, text }]) => {
    const other = wanted.get(key)?.text ?? text;
    const isSame = examplesOf(other).join('\n') === examplesOf(text).join('\n');
    return isSame ? code : code.slice(0, start) + other + code.slice(start + text.length);
  }, target);
}

function findDocumentation(path: string, text: string): Map<string, Documentation> {
  const patterns = path.endsWith('.rs')
    ? [RUST_MODULE, RUST_ITEM]
    : path.endsWith('.py')
      ? [PYTHON_ITEM]
      : [];
  const found = new Map<string, Documentation>();
  for (const { groups = {}, indices } of patterns.flatMap((pattern) => [...text.matchAll(pattern)])) {
    let key = groups['name'] ?? '';
    while (found.has(key)) key += '+';
    found.set(key, { start: indices?.groups?.['text']?.[0] ?? 0, text: groups['text'] ?? '' });
  }
  return found;
}

function examplesOf(documentation: string): string[] {
  const text = documentation.replaceAll(/^[ \t]*(?:\/\/[/!] ?)?/gm, '');
  const blocks = [...text.matchAll(/^```(.*)\n([^]*?)^```|^>>> (?:(?!""").+\n)*/gm)];
  return blocks
    .filter(([, language = '']) => /^(?:rust|should_panic|edition\d+|[, \r])*$/.test(language))
    .flatMap(([whole, , code = whole]) => code.trim().split('\n'));
}
