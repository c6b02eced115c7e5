/** Finds what a file imports, and the paths that it names: programs that it starts, fixtures, migrations and deployment files. */
import { dirname, join } from 'node:path/posix';
import { parseSync } from 'rolldown/utils';
import { evaluatePaths } from './path-evaluator.ts';

export interface Mentions {
  readonly imports: readonly string[];
  /** Files, folders and patterns that the code builds from its own place, or from the root of the repository. */
  readonly paths: readonly string[];
  /** Other texts. One can be a path that the code hands to a function, or only look like one. */
  readonly words: readonly string[];
}

const CODE = /\.(?:tsx?|mjs)$/;
/** Scripts and deployment files name further files. */
const SCRIPT = /(?:\.(?:sh|bash|ya?ml|conf|html)|Dockerfile|Makefile)$/;
const WORD = /['"`]((?:\$\{[^}]*\}|[\w.*{},@/-])+)(?=['"`])/g;
const COMMENT_LINE = /^\s*(?:\/\/|\/?\*).*/gm;
const LATE_IMPORT = /\bimport(?:\.meta\.resolve)?\(\s*['"]([^'"]+)/g;
const BUILDS_PATHS = /import\.meta|repositoryRoot|inCheckout/;

export function isCode(file: string): boolean {
  return CODE.test(file);
}

export function findMentions(file: string, read: (file: string) => string): Mentions {
  if (isCode(file)) return readCode(file, read(file));
  const text = SCRIPT.test(file) ? read(file).replaceAll(/^\s*#.*/gm, '') : '';
  const words = text.match(/[\w./-]+\.\w+/g) ?? [];
  return { imports: [], paths: [], words: words.flatMap((word) => [word, join(dirname(file), word)]) };
}

function readCode(file: string, code: string): Mentions {
  const parsed = parseSync(file, code);
  const { staticImports, staticExports } = parsed.module;
  const requests = [...staticImports, ...staticExports.flatMap(({ entries }) => entries)];
  const text = code.replaceAll(COMMENT_LINE, '');
  const captured = (pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, part = '']) => part);
  return {
    imports: [
      ...requests.flatMap(({ moduleRequest }) => moduleRequest?.value ?? []),
      ...captured(LATE_IMPORT),
    ],
    // Most of the time goes into building the syntax tree, which happens on its first use.
    paths: BUILDS_PATHS.test(code) ? evaluatePaths(file, parsed.program) : [],
    words: captured(WORD).map((word) => word.replaceAll(/\$\{.*?\}/g, '*')),
  };
}
