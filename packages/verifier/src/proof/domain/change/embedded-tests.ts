/**
 * Tests inside of source files: inline tests, and the examples in documentation comments. The base must get these tests without the code around
 * them. To graft means to put the tests of one version of a file into another version.
 */
import { type DocExamples, findLanguage } from '@whoosh/ecosystems/languages';
import { type ChangedFile } from './changed-file.ts';
import { type TestFile } from './test-files.ts';

/** Returns the inline tests of a source file, and its code without them. */
export function splitSource(path: string, text: string): { readonly tests: string; readonly code: string } {
  return findLanguage(path)?.inlineTests?.split(text) ?? { tests: '', code: text };
}

/** Divides the change of a source file into the change of its tests and that of its code. */
export function splitChangedSource(file: ChangedFile): { tests: ChangedFile; code: ChangedFile } {
  const { path } = file;
  const docs = findLanguage(path)?.docExamples;
  const [before, after] = [file.before, file.after].map((text) => {
    if (text === undefined) return undefined;
    const { tests, code } = splitSource(path, text);
    const comments = docs?.runByDefault ? [...readComments(docs, text).values()] : [];
    return {
      tests: [tests, ...comments.flatMap(({ examples }) => examples || [])].join('\n').trim() || undefined,
      code,
    };
  });
  return {
    tests: { path, before: before?.tests, after: after?.tests },
    code: { ...file, before: before?.code, after: after?.code },
  };
}

/** Returns, by path, the old code with the new tests. A file whose tests are the same has no entry. */
export function graftEmbeddedTests(
  sources: readonly ChangedFile[],
  testFiles: readonly TestFile[],
): Map<string, string> {
  const texts = new Map<string, string>();
  for (const { path, before, after } of sources) {
    const tests = testFiles.find((file) => file.path === path);
    if (tests !== undefined && after !== undefined && (before !== undefined || tests.hasNewContent))
      texts.set(path, findLanguage(path)?.inlineTests?.graft(before ?? '', after) ?? before ?? '');
  }
  declareNewModules(sources, texts);
  for (const { path, before, after, isOpaque } of sources) {
    if (before === undefined || after === undefined || isOpaque) continue;
    const text = graftExamples(path, texts.get(path) ?? before, after);
    if (text !== before) texts.set(path, text);
  }
  return texts;
}

/** Some compilers read a new file only when its parent declares it. That parent can be new too, and then needs a declaration in turn. */
function declareNewModules(sources: readonly ChangedFile[], texts: Map<string, string>): void {
  const pending = sources.filter(({ path, before }) => before === undefined && texts.has(path));
  for (const child of pending) {
    const modules = findLanguage(child.path)?.modules;
    if (modules === undefined) continue;
    const name = modules.moduleName(child.path);
    const declares = (text = ''): boolean => modules.findDeclared(text).includes(name);
    const parent = sources.find(({ before, after }) => declares(after) && !declares(before));
    if (parent === undefined) continue;
    if (parent.before === undefined && !pending.includes(parent)) pending.push(parent);
    texts.set(
      parent.path,
      `${texts.get(parent.path) ?? parent.before ?? ''}\n${modules.declareForTests(name)}\n`,
    );
  }
}

/** Gives each item of `target` the comment that it has in `source`, if the examples in the two comments differ. */
export function graftExamples(path: string, target: string, source: string): string {
  const docs = findLanguage(path)?.docExamples;
  if (docs === undefined) return target;
  const wanted = readComments(docs, source);
  // From the end of the file, no replacement moves the comments that are still to come.
  return [...readComments(docs, target)].reduceRight((code, [key, { start, end, examples }]) => {
    const other = wanted.get(key);
    if (other === undefined || other.examples === examples) return code;
    return code.slice(0, start) + source.slice(other.start, other.end) + code.slice(end);
  }, target);
}

interface DocComment {
  readonly start: number;
  readonly end: number;
  readonly examples: string;
}

/** The key is the name of the item with a number, because several items can have one name. */
function readComments(docs: DocExamples, text: string): Map<string, DocComment> {
  const comments = new Map<string, DocComment>();
  const counts = new Map<string, number>();
  for (const { name, start, end } of docs.findComments(text)) {
    const count = counts.get(name) ?? 0;
    counts.set(name, count + 1);
    comments.set(`${name} ${count}`, {
      start,
      end,
      examples: docs.readExamples(text.slice(start, end)).join('\n'),
    });
  }
  return comments;
}
