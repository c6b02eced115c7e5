import { type PostgresVersion } from './postgres-choice.ts';

/** The arguments of initdb for databases that sort by code point and know the letters of all languages. */
export function localeArguments(
  { major }: PostgresVersion,
  platform: NodeJS.Platform = process.platform,
): string[] {
  const sorted = ['--encoding=UTF8', '--locale=C'];
  if (major >= 17) return [...sorted, '--locale-provider=builtin', '--builtin-locale=C.UTF-8'];
  // Older versions take the letters from the operating system. macOS has no C.UTF-8.
  return [...sorted, `--lc-ctype=${platform === 'darwin' ? 'en_US.UTF-8' : 'C.UTF-8'}`];
}
