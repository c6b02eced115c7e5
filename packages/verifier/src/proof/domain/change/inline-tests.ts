/** Tests inside of source files: items with `#[cfg(test)]` or `#[test]` in Rust, and `import.meta.vitest`. */

interface Item {
  readonly start: number;
  readonly end: number;
  /** The headers of the modules and `impl` blocks around it. */
  readonly parents: readonly string[];
}

const VITEST_BLOCK = /^if \(import\.meta\.vitest\) \{\r?\n[^]*?^\}/gm;
const RUST_TEXT =
  /\/\/.*|\/\*[^]*?\*\/|\b[bc]?r(#*)"[^]*?"\1|"(?:\\[^]|[^"\\])*"|'(?:\\(?:u\{\w+\}|x\w\w|.)|[^'\\])'/gu;
const RUST_TEST = /#\[(?:cfg\((?:all\((?:[^()]*, *)?)?test\b|(?:\w+::)*(?:rs)?test(?:_case)?\b)/;

/** Returns the tests of a source file, and its code without them. */
export function splitSource(path: string, text: string): { tests: string; code: string } {
  const { items } = scan(path, text);
  return {
    tests: items.map(({ start, end }) => text.slice(start, end)).join('\n'),
    code: without(text, items),
  };
}

/** The code of `before` with the tests of `after`. */
export function graftTests(path: string, before: string, after: string): string {
  let text = without(before, scan(path, before).items);
  for (const { start, end, parents } of scan(path, after).items) {
    const item = after.slice(start, end);
    const block = parents.length === 0 ? undefined : scan(path, text).blocks.get(parents.join('\n'));
    text =
      block === undefined
        ? `${text}\n${parents.map((header) => `${header} {\n`).join('')}${item}\n${'}\n'.repeat(parents.length)}`
        : `${text.slice(0, block)}${item}\n${text.slice(block)}`;
  }
  return text;
}

/** Whether a Rust file has nothing but tests and their helpers, as the file of `#[cfg(test)] mod checks;` has. */
export function isRustTestModule(text: string): boolean {
  return (
    /^#!\[cfg\(test\)\]/m.test(text) ||
    (/^#\[(?:\w+::)*test\b/m.test(text) &&
      /^use (?:super|crate)::/m.test(text) &&
      !/^(?:pub|impl)\b/m.test(text))
  );
}

/** The name by which the parent of a Rust file declares it. */
export function rustModuleOf(path: string): string | undefined {
  return /(\w+)\.rs$/.exec(path.replace(/\/mod\.rs$/, '.rs'))?.[1];
}

export function declaredModules(text: string): string[] {
  return [...text.matchAll(/\bmod (\w+);/g)].map(([, name = '']) => name);
}

function without(text: string, items: readonly Item[]): string {
  return items.reduceRight((rest, { start, end }) => rest.slice(0, start) + rest.slice(end), text);
}

/** `blocks` has the position of the closing brace of each module and `impl` block. */
function scan(path: string, text: string): { items: Item[]; blocks: Map<string, number> } {
  const blocks = new Map<string, number>();
  if (/\.[cm]?[jt]sx?$/.test(path)) {
    const found = [...text.matchAll(VITEST_BLOCK)];
    return {
      items: found.map(({ index, 0: block }) => ({ start: index, end: index + block.length, parents: [] })),
      blocks,
    };
  }
  const items: Item[] = [];
  if (!path.endsWith('.rs')) return { items, blocks };
  const code = text.replaceAll(RUST_TEXT, (found) => ' '.repeat(found.length));
  const parents: string[] = [];
  // An item begins after the one before it, so its comments and attributes belong to it.
  let start = 0;
  let depth = 0;
  for (const { 0: sign, index } of code.matchAll(/[{}[\]();]/g)) {
    if (depth === 0 && sign === '}') {
      blocks.set(parents.join('\n'), index);
      parents.pop();
      start = index + 1;
      continue;
    }
    const head = depth === 0 && sign === '{' ? code.slice(start, index) : '';
    const header = /^\s*(?:pub\S* )?(?:mod|impl)\b[^]*/m.exec(head)?.[0];
    if (header !== undefined && !RUST_TEST.test(head)) {
      parents.push(header.trim().replaceAll(/\s+/g, ' '));
      start = index + 1;
      continue;
    }
    if (sign !== ';') depth += '{[('.includes(sign) ? 1 : -1;
    const isInnerAttribute = sign === ']' && code.slice(start, index).trimStart().startsWith('#!');
    const isEnd = sign === ';' || isInnerAttribute || (sign === '}' && code[index + 1] !== ';');
    if (depth !== 0 || !isEnd) continue;
    const [attributes = ''] = code.slice(start, index).split('{', 1);
    if (RUST_TEST.test(attributes)) items.push({ start, end: index + 1, parents: [...parents] });
    start = index + 1;
  }
  return { items, blocks };
}
