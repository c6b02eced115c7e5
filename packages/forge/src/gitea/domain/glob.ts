/**
 * Gitea's globs, which follow gobwas/glob: `*`, `**`, `?`, `[a-z]`, `[!a]`, `{a,b}`, and `\` to quote. picomatch is made for paths: it
 * gives `**` a meaning only between slashes, and reads parentheses and `|` as in a regular expression. So it gets text without slashes, and
 * patterns with all other punctuation quoted.
 */
import picomatch from 'picomatch';

/** Characters for private use stand in for those that picomatch would interpret. It does not return from a run of backslashes. */
const SLASH = '\uE000';
const BACKSLASH = '\uE001';
/** An alternative that matches nothing. To picomatch, braces without a comma are ordinary text. */
const NEVER = '\uE002';
const TOKEN = /\\(.)|\[[^\]]+\]|\*+|[^\w},\P{ASCII}]/gsu;
const OPTIONS = {
  dot: true,
  posix: true,
  nonegate: true,
  literalBrackets: false,
  fastpaths: false,
  windows: false,
};

/** In a protection rule, `*` and `?` stop at a slash. A rule without a special character ignores case. */
export function matchesBranch(rule: string, branch: string): boolean {
  if (!/[*?\\[\]{}]/.test(rule)) return rule.toLowerCase() === branch.toLowerCase();
  return matches(rule, branch, { '?': `[^${SLASH}]`, '*': `*([^${SLASH}])` });
}

/** In the name of a check, a slash is an ordinary character. */
export function matchesCheck(pattern: string, name: string): boolean {
  return matches(pattern, name, { '?': '?', '*': '*' });
}

function matches(pattern: string, text: string, wildcards: Readonly<Record<string, string>>): boolean {
  const hidden = pattern.replaceAll('/', SLASH).replaceAll('\\\\', BACKSLASH);
  const glob = hidden.replaceAll(TOKEN, (token, quoted: string | undefined) => {
    if (token.startsWith('**')) return '*';
    if (token === '{') return `{${NEVER},`;
    if (token.length > 1 && quoted === undefined) return token;
    return wildcards[token] ?? escapeGlobCharacter(quoted ?? token);
  });
  const subject = text.replaceAll('/', SLASH).replaceAll('\\', BACKSLASH);
  return glob !== '' && picomatch.makeRe(glob, OPTIONS).test(subject);
}

function escapeGlobCharacter(character: string): string {
  return /[\w\P{ASCII}]/u.test(character) ? character : `\\${character}`;
}
