/**
 * Matches the `paths` of a check, in the syntax of a workflow's filter. Glob libraries read `**.js`, `?` and `+` in another way. The patterns
 * come from a repository, so nothing here backtracks.
 */

type Matcher = (path: string) => boolean;
/** Gets the positions in a path at which a part of a pattern may begin, and returns those at which it can end. */
type Part = (path: string, starts: ReadonlySet<number>) => ReadonlySet<number>;

/** Matches `**` with its slash, `*`, `{ts,tsx}`, or one character or class with its `?` or `+`. */
const PART = /\*{2,}\/?|\*|\{[^{},]*,[^{}]*\}|(\[[^\]]+\]|\\?.)([?+]?)/gs;

/** The last pattern that matches decides. A list of nothing but exclusions includes all other files. */
export function pathFilter(patterns: readonly string[]): Matcher {
  const rules = patterns.map((pattern) => ({
    includes: !pattern.startsWith('!'),
    matches: patternMatcher(pattern.replace(/^!/, '')),
  }));
  const includesRest = !rules.some(({ includes }) => includes);
  return (path) => rules.findLast(({ matches }) => matches(path))?.includes ?? includesRest;
}

/** A pattern also means a folder, unless its last name has a `*`. A name such as `app/[id]` is also taken literally. */
function patternMatcher(written: string): Matcher {
  const pattern = written.replace(/^\.?(?:\/|$)/, '').replace(/(?<=^|\/)$/, '**');
  const name = pattern.replace(/\/\*\*$/, '');
  const mayBeFolder = !/\*[^/]*$/.test(pattern);
  const parts = [...pattern.matchAll(PART)].map(readPart);
  // Most paths lack one of the plain texts, which is much faster to see.
  const texts = pattern.replaceAll(PART, (part) => (part.length === 1 ? part : '*')).split('*');
  return (path) => {
    if (path === name || path.startsWith(`${name}/`)) return true;
    if (!path.startsWith(texts[0] ?? '') || !texts.every((text) => path.includes(text))) return false;
    const ends = parts.reduce<ReadonlySet<number>>((starts, part) => part(path, starts), new Set([0]));
    return ends.has(path.length) || (mayBeFolder && ends.values().some((end) => path[end] === '/'));
  };
}

function readPart([text, single, count]: RegExpExecArray): Part {
  if (single !== undefined) {
    const accepts = characterTest(single);
    return (path, starts) => {
      const ends = [...starts].filter((at) => accepts(path.charAt(at))).map((at) => at + 1);
      return count === '+'
        ? extend(path, ends, accepts)
        : new Set(count === '?' ? [...starts, ...ends] : ends);
    };
  }
  if (text.startsWith('{')) {
    const words = text.slice(1, -1).split(',');
    return (path, starts) =>
      new Set(
        [...starts].flatMap((at) => words.flatMap((it) => (path.startsWith(it, at) ? at + it.length : []))),
      );
  }
  return (path, starts) => {
    const ends = extend(path, starts, (character) => text !== '*' || character !== '/');
    return text.endsWith('/')
      ? new Set([...ends].filter((at) => starts.has(at) || path[at - 1] === '/'))
      : ends;
  };
}

/** A set also visits what is added during the loop. */
function extend(path: string, starts: Iterable<number>, accepts: Matcher): Set<number> {
  const ends = new Set(starts);
  for (const at of ends) if (at < path.length && accepts(path.charAt(at))) ends.add(at + 1);
  return ends;
}

function characterTest(text: string): Matcher {
  if (text.length <= 2) return (character) => character === text.at(-1);
  const ranges = [...text.slice(1, -1).matchAll(/(.)(?:-(.))?/g)];
  return (character) =>
    ranges.some(([, first = '', last = first]) => character >= first && character <= last);
}
