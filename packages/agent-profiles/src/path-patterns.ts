import { escape, minimatch } from 'minimatch';

const OPTIONS = {
  dot: true,
  nocase: true,
  nobrace: true,
  nocomment: true,
  nonegate: true,
  platform: 'linux',
} as const;

/**
 * Whether a path matches one of the patterns. `*` is any text without a slash, `**` any text. A pattern that ends with a slash matches the
 * whole folder. A pattern without a slash matches the name in every folder, as in `.gitignore`.
 */
export function matchesAny(path: string, patterns: readonly string[]): boolean {
  return patterns.flatMap(toGlobs).some((glob) => minimatch(path, glob, OPTIONS));
}

function toGlobs(pattern: string): string[] {
  const isName = !pattern.slice(0, -1).includes('/');
  const full = `${isName ? '**/' : ''}${pattern.replace(/^\//, '')}${pattern.endsWith('/') ? '**' : ''}`;
  // Only stars are special, because paths such as `app/[id]/page.tsx` must match themselves.
  const glob = full
    .replaceAll(/[^*]+/g, (text) => escape(text))
    .replaceAll(/(?<=^|\/)\*{2,}(?=[^*/])/g, '**/*');
  // For minimatch, `**` inside a name is the same as `*`. The second glob lets it cross folders.
  return [...new Set([glob, glob.replaceAll(/(?<=[^*/])\*{2,}/g, '*/**/*')])];
}
