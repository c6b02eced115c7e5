/** Compares the code of a test file that its old tests can depend on. */
import { findSyntax } from '@whoosh/ecosystems/languages';
import { mentions, subtract } from './changed-file.ts';
import { endOfBlock, readCode, tokensOf } from './code-lines.ts';
import { splitTests } from './test-cases.ts';

/** A string that is a whole statement. One with `>>>` has examples, which are tests. */
const DOCSTRING = /^\s*r?("""|''')(?:(?!\1|>>>)[^])*\1$/;
/** The first group has the name. Examples: `def make_cart(`, `const LIMIT =` and `LIMIT =`. */
const DEFINITION =
  /^\s*(?:\w+ )*?(?:def|func|function|fn|class|const|let|var|type|interface) (\w+)|^(\w+) = /;

/** `grown`: code was only added, such as a hook. */
export type SharedCode = 'same' | 'grown' | 'changed';

export function compareSharedCode(path: string, before = '', after = ''): SharedCode {
  const [old, now] = [readShared(path, before, after), readShared(path, after, before)];
  if (subtract(old, now).length > 0) return 'changed';
  return old.join() === now.join() ? 'same' : 'grown';
}

/** Leaves out single tests, docstrings, and what the other version of the file cannot use: further suites, definitions and imported names. */
function readShared(path: string, text: string, other: string): readonly string[] {
  const { groups, imports, attributes } = findSyntax(path).tests;
  const lines = readCode(path, text);
  const otherTests = splitTests(path, other).cases.map(({ name }) => name);
  const ownTests = splitTests(path, text).cases.map(({ name }) => name);
  const kept: string[] = [];
  for (let index = 0, start = 0; index < lines.length;) {
    const { text: line = '', isInLiteral } = lines[index] ?? {};
    const end = isInLiteral ? index + 1 : endOfBlock(lines, index);
    const textOf = (from: number, to: number) =>
      lines
        .slice(from, to)
        .map((each) => each.text)
        .join('\n');
    const block = textOf(index, end);
    const name = DEFINITION.exec(line)?.slice(1).find(Boolean);
    const isImport = !isInLiteral && imports.test(line);
    const tests =
      groups.test(line) && !other.includes(line)
        ? splitTests(path, block).cases.map((each) => each.name)
        : [];
    const isOwn =
      (DOCSTRING.test(block) && !/[,([{=\\]$/.test(lines[index - 1]?.text ?? '')) ||
      (tests.length > 0 && subtract(tests, subtract(ownTests, otherTests)).length === 0) ||
      // A runner calls a hook by itself, so nothing else in the file names it.
      (name !== undefined &&
        !isImport &&
        !mentions(other, name) &&
        mentions(text.replaceAll(new RegExp(`\\.${name}\\b`, 'g'), '').replace(name, ''), name));
    if (!isInLiteral && isOwn) index = end;
    else if (isImport) {
      kept.push(...usedImports(block, other));
      index = end;
    } else if (!isInLiteral && attributes.test(line)) {
      index = end;
      continue;
    } else kept.push(textOf(start, (index += 1)));
    start = index;
  }
  return splitTests(path, kept.join('\n')).rest.flatMap((line) => tokensOf(line.text));
}

/** Returns each name of an import that the other version has too, with its module. An import without names runs for its effects. */
function usedImports(statement: string, other: string): string[] {
  const [from = ''] = /\bfrom \S+|= require\(.*/.exec(statement) ?? [];
  const names = tokensOf(statement.replace(from, '').replace(/^\s*\S+/, '')).filter(
    (word) => /\w/.test(word) && !/^(?:as|type)$/.test(word),
  );
  if (/^\s*(?:import|require\w*) ['"]\.|\*$/.test(statement)) return [statement];
  return names.filter((word) => mentions(other, word.replaceAll('"', ''))).map((word) => `${word} ${from}`);
}
