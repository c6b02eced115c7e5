/** Matches what one of the patterns matches. A text matches itself. The source of the result is a group, so it fits into a larger pattern. */
export function anyPattern(patterns: readonly (RegExp | string | undefined)[]): RegExp {
  const sources = patterns.flatMap((it) => (typeof it === 'string' ? RegExp.escape(it) : (it?.source ?? [])));
  return new RegExp(sources.length === 0 ? '(?!)' : `(?:${sources.join('|')})`);
}

/** Matches the paths that end with one of these names: `*.lock` matches `web/yarn.lock`. */
export function namePattern(names: readonly string[]): RegExp {
  const sources = names.map((name) =>
    name
      .split('*')
      .map((part) => RegExp.escape(part))
      .join('[^/]*'),
  );
  return new RegExp(`(?:^|/)(?:${sources.join('|')})$`);
}

/** Matches `test.js`, `test-cart.js` and `cart.spec.js`, for the ending `js`. */
export function testNamePattern(ending: string): RegExp {
  return new RegExp(String.raw`(^|/)(test|test-[^/]*|[^/]*[._-](test|spec))\.${ending}$`);
}
