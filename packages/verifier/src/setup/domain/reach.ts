/** Finds which tests of a repository a run has reached, by the names in its reports. */
import { isInFile, isNameOf } from '../../proof/domain/runs/reported-tests.ts';

export interface TestFile {
  readonly path: string;
  /** Empty when no pattern knows its tests. Then a name counts that has the file in it, or that is a string of its text. */
  readonly titles: readonly string[];
  readonly text?: string;
}

export interface Reach {
  readonly tests: { readonly run: number; readonly found: number };
  readonly files: { readonly run: number; readonly found: number };
  readonly unrunFiles: readonly string[];
}

const STRING = /(['"`])(.{0,300}?)\1/g;
/** Examples: `${size}`, `%d` and `$size`. */
const PLACEHOLDER = /[$#]\{[^}]*\}|%[a-z#]|\$\w+/g;

/**
 * Several files can have a test with the same title. When it is reported less often, it counts only for the files that the name fits best,
 * and among equals for those of which something else shows that they ran.
 *
 * @param commands the lines of the checks
 */
export function findReach(files: readonly TestFile[], reported: readonly string[], commands: string): Reach {
  const tests = files.flatMap(({ path, titles }) => titles.map((title) => ({ path, title })));
  const byTitle = Map.groupBy(tests, ({ title }) => title);
  const groups = [...groupNames([...byTitle.keys()], reported)].flatMap(([title, names]) => {
    const same = byTitle.get(title) ?? [];
    return names.size >= same.length
      ? same.map((test) => [test])
      : [...names].map((name) => bestFits(same, name));
  });
  const certain = groups.filter((group) => group.every(({ path }) => path === group[0]?.path)).flat();
  const known = new Set(certain.map(({ path }) => path));
  const run = new Set<(typeof tests)[number]>();
  for (const group of groups) {
    const test = group.find(
      (each) => !run.has(each) && (known.has(each.path) || commands.includes(each.path)),
    );
    if (test !== undefined) run.add(test);
  }
  const reached = new Set([...run].map(({ path }) => path));
  const lastParts = new Set(reported.map((name) => name.split(' › ').at(-1)));
  const unrun = files.filter(({ path, titles, text = '' }) =>
    titles.length > 0
      ? !reached.has(path)
      : !reported.some((name) => isInFile(name, path)) &&
        !text.matchAll(STRING).some((match) => lastParts.has(match[2])),
  );
  return {
    tests: { run: run.size, found: tests.length },
    files: { run: files.length - unrun.length, found: files.length },
    unrunFiles: unrun.map(({ path }) => path),
  };
}

/** A name can also contain the title of another test, as its suite or its end. It belongs to the last and longest one. */
function groupNames(titles: readonly string[], reported: readonly string[]): Map<string, Set<string>> {
  const findNames = indexNames(reported);
  const best = new Map<string, { readonly title: string; readonly end: number }>();
  for (const title of titles.toSorted((one, other) => other.length - one.length))
    for (const name of findNames(title)) {
      const end = name.includes(title) ? name.lastIndexOf(title) + title.length : 0;
      if (end > (best.get(name)?.end ?? -1)) best.set(name, { title, end });
    }
  const groups = new Map<string, Set<string>>();
  // The cases `size[2]` and `size/two` are one test.
  for (const [name, { title, end }] of best)
    groups.getOrInsert(title, new Set()).add(/[[/]/.test(name[end] ?? '') ? name.slice(0, end) : name);
  return groups;
}

function bestFits<Test extends { readonly path: string }>(tests: readonly Test[], name: string): Test[] {
  const words = wordsOf(name);
  const byFit = Map.groupBy(tests, ({ path }) => wordsOf(path).intersection(words).size);
  return byFit.get(Math.max(...byFit.keys())) ?? [];
}

/** A large suite has too many tests to compare each title with each name, so the rarest word of a title chooses the candidates. */
function indexNames(reported: readonly string[]): (title: string) => string[] {
  const byWord = new Map<string, string[]>();
  for (const name of reported) for (const word of wordsOf(name)) byWord.getOrInsert(word, []).push(name);
  return (title) => {
    const lists = [...wordsOf(title.replaceAll(PLACEHOLDER, ' '))]
      .map((word) => byWord.get(word))
      .filter((names) => names !== undefined);
    const [rarest = []] = lists.toSorted((one, other) => one.length - other.length);
    return rarest.filter((name) => isNameOf(name, { name: title }));
  };
}

function wordsOf(text: string): Set<string> {
  return new Set(text.toLowerCase().match(/[\p{L}\p{N}]+/gu));
}
