/** Compares the code of a test file that its old tests can depend on. */
import { parse } from '../syntax/parse.ts';
import { codeOf, has, nameOf, type Statement, tokensOutside } from '../syntax/tree.ts';
import { mentions, subtract } from './changed-file.ts';
import { tokensOf } from './code-lines.ts';
import { findTests } from './test-cases.ts';

/** `grown`: code was only added, such as a hook. */
export type SharedCode = 'same' | 'grown' | 'changed';

export function compareSharedCode(path: string, before = '', after = ''): SharedCode {
  const [old, now] = [readShared(path, before, after), readShared(path, after, before)];
  if (subtract(old, now).length > 0) return 'changed';
  return old.join() === now.join() ? 'same' : 'grown';
}

/** Leaves out single tests, docstrings, and what the other version of the file cannot use: further suites, definitions and imported names. */
function readShared(path: string, text: string, other: string): readonly string[] {
  const testsIn = (statement: Statement) => findTests(statement).map((test) => nameOf(test) ?? '');
  const ownTests = subtract(testsIn(parse(path, text)), testsIn(parse(path, other)));
  const whole = codeOf(parse(path, text).tokens);
  const read = (statement: Statement): string[] => {
    if (findTests(statement)[0] === statement) return [];
    const code = codeOf(statement.tokens).trim();
    if (has(statement, 'import')) return usedImports(code, other).flatMap(tokensOf);
    const name = nameOf(statement);
    const header = code.split('\n').find((line) => mentions(line, name ?? '') || !name) ?? '';
    const tests = has(statement, 'group') && !other.includes(header) ? testsIn(statement) : [];
    const isOwn =
      // A docstring with `>>>` has examples, which are tests.
      (has(statement, 'docstring') && !code.includes('>>>')) ||
      (tests.length > 0 && subtract(tests, ownTests).length === 0) ||
      // A runner calls a hook by itself, so nothing else in the file names it.
      (name !== undefined &&
        !mentions(other, name) &&
        mentions(whole.replaceAll(`.${name}`, '').replace(name, ''), name));
    const own = tokensOutside(statement.tokens, statement.body);
    return isOwn ? [] : [...tokensOf(codeOf(own)), ...statement.body.flatMap(read)];
  };
  return read(parse(path, text));
}

/** Returns each name of an import that the other version has too, with its module. An import without names runs for its effects. */
function usedImports(statement: string, other: string): string[] {
  const [from = ''] = /\bfrom \S+|= require\(.*/.exec(statement) ?? [];
  const names = tokensOf(statement.replace(from, '').replace(/^\s*\S+/, '')).filter(
    (word) => /\w/.test(word) && !/^(?:as|type|import)$/.test(word),
  );
  if (/^\s*(?:import|require\w*) ['"]\.|\*$/.test(statement)) return [statement];
  return names.filter((word) => mentions(other, word.replaceAll('"', ''))).map((word) => `${word} ${from}`);
}
