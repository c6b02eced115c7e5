/** Joins the patterns with which the code of a product is divided into parts. */
import { findLanguage } from './files.ts';
import { type CodeSyntax } from './language.ts';
import { anyOf, type Patterns } from './patterns.ts';
import { findSyntax } from './syntax.ts';

type PatternKind =
  | 'functions'
  | 'classes'
  | 'branches'
  | 'inert'
  | 'inertBodies'
  | 'annotations'
  | 'literals';

export type JoinedCodeSyntax = Readonly<Record<PatternKind, RegExp>> &
  Required<Omit<CodeSyntax, PatternKind>>;

export const COMMON_CODE: CodeSyntax = {
  branches: [
    [/^(?:else ?)?if\b(?!.*(?:\breturn\b|\bthrow\b|[=>]$))/, 'if (total > 3)'],
    [/^(?:else$|catch\b)/, 'catch (error)'],
  ],
  inert: [
    [/^(?:import|package|#\s*include|require(?:_relative)?) /, 'import shop.Cart;'],
    [/^(?:pub(?:\(\w+\))? )?(?:use|using) [\w.:\\]+(?:[;{*]| as )/, 'use std::fmt;'],
    [
      /^(?:\w+\.)*_?(?:s?log|[lL]ogger|logging|LOG(?:GER)?)\.(?:[tT]race|[dD]ebug|[iI]nfo|[wW]arn|[eE]rror|exception|Print)\w*\(/,
      'log.Printf("")',
    ],
    [/^(?:export )?(?:const |var )?(?:VERSION|Version|__version__) = "/, '__version__ = "1.2"'],
  ],
};

const STRINGS: Patterns = [[/"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'/, '"text"']];
const HASH_COMMENT: Patterns = [[/(?<!\S)#.*/, '# comment']];
const SLASH_COMMENT: Patterns = [[/\/\/.*|\/\*[^]*?(?:\*\/|(?![^]))/, '/* comment */']];
/** SQL, Lua and Haskell have the first kind, and templates have the second. */
const OTHER_COMMENT: Patterns = [[/(?<!\S)-- .*|<!--[^]*?(?:-->|(?![^]))/, '-- comment']];

export function findCodeSyntax(path: string): JoinedCodeSyntax {
  const { code = {}, literals, tests } = findLanguage(path) ?? {};
  const lineComment = findSyntax(path).comments.line;
  const join = (kind: PatternKind, flags = ''): RegExp =>
    anyOf([...(COMMON_CODE[kind] ?? []), ...(code[kind] ?? [])], flags);
  const comments = lineComment === '#' ? HASH_COMMENT : [...SLASH_COMMENT, ...(tests ? [] : OTHER_COMMENT)];
  return {
    isIndented: false,
    empty: ({ isCase }) => [isCase ? ' break;' : ''],
    relax: (text) => text,
    ...code,
    literals: literals ?? anyOf([...comments, ...STRINGS, ...(code.literals ?? [])], 'gm'),
    functions: join('functions'),
    classes: join('classes'),
    branches: join('branches'),
    inert: join('inert'),
    inertBodies: join('inertBodies'),
    annotations: join('annotations', 'g'),
  };
}
