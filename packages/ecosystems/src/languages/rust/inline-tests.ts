/** The items of a source file that only tests compile. */
import { oneLine } from '@whoosh/stdx';
import { type InlineTests } from '../language.ts';
import { literals } from './literals.ts';

interface Item {
  readonly start: number;
  readonly end: number;
  /** The headers of the modules and `impl` blocks around it. */
  readonly parents: readonly string[];
}

/** Matches `#[cfg(test)]`, `#[cfg(all(unix, test))]` and `#[tokio::test]`. */
const TEST_ATTRIBUTE = /#\[(?:cfg\((?:all\((?:[^()]*, *)?)?test\b|(?:\w+::)*(?:rs)?test(?:_case)?\b)/;

export const inlineTests: InlineTests = { split, graft };

function split(text: string): { tests: string; code: string } {
  const { items } = scan(text);
  return {
    tests: items.map(({ start, end }) => text.slice(start, end)).join('\n'),
    code: without(text, items),
  };
}

/** Each test goes to the end of the module or `impl` block that it has in the source. A block that the target lacks is added. */
function graft(target: string, source: string): string {
  let text = without(target, scan(target).items);
  for (const { start, end, parents } of scan(source).items) {
    const item = source.slice(start, end);
    const block = parents.length === 0 ? undefined : scan(text).blocks.get(parents.join('\n'));
    text =
      block === undefined
        ? `${text}\n${parents.map((header) => `${header} {\n`).join('')}${item}\n${'}\n'.repeat(parents.length)}`
        : `${text.slice(0, block)}${item}\n${text.slice(block)}`;
  }
  return text;
}

function without(text: string, items: readonly Item[]): string {
  return items.reduceRight((rest, { start, end }) => rest.slice(0, start) + rest.slice(end), text);
}

/**
 * Walks over the brackets and semicolons outside of comments and strings. The walk enters modules and `impl` blocks. Any other item ends where its
 * brackets are closed, and counts if it has the attribute of a test. `blocks` has the position of the closing brace of each entered block.
 */
function scan(text: string): { items: Item[]; blocks: Map<string, number> } {
  const blocks = new Map<string, number>();
  const items: Item[] = [];
  const code = text.replaceAll(literals, (found) => ' '.repeat(found.length));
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
    const header = /^[ \t]*(?:pub\S* )?(?:mod|impl)\b[^]*/m.exec(head)?.[0];
    if (header !== undefined && !TEST_ATTRIBUTE.test(head)) {
      parents.push(oneLine(header));
      start = index + 1;
      continue;
    }
    if (sign !== ';') depth += '{[('.includes(sign) ? 1 : -1;
    const isInnerAttribute = sign === ']' && code.slice(start, index).trimStart().startsWith('#!');
    const isEnd = sign === ';' || isInnerAttribute || (sign === '}' && code[index + 1] !== ';');
    if (depth !== 0 || !isEnd) continue;
    const [attributes = ''] = code.slice(start, index).split('{', 1);
    if (TEST_ATTRIBUTE.test(attributes)) items.push({ start, end: index + 1, parents: [...parents] });
    start = index + 1;
  }
  return { items, blocks };
}
