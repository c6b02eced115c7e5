/** Joins the patterns with which the code of a product is divided into statements. */
import { findLanguage } from './files.ts';
import { type CodeSyntax } from './language.ts';
import { anyOf } from './patterns.ts';

type PatternKind = Exclude<keyof CodeSyntax, 'isIndented'>;
export type JoinedCodeSyntax = Readonly<Record<PatternKind, RegExp> & { isIndented: boolean }>;

export const COMMON_CODE: CodeSyntax = {
  literals: [[/"""[^]*?"""|"(?:\\.|[^"\\\n])*"|(?<![\w&<])'(?:\\.|[^'\\\n])*'/, '"text"']],
  declarations: [
    [
      /^(?:import|package|#include|require(?:_relative)?|(?:pub )?use|using)[ "<{*][^=(]*$|^end$/,
      'import shop.Cart',
    ],
  ],
  minor: [
    [/^(?:\w+\.)*_?(?:s?log|\w*[lL]ogger|logging|LOG(?:GER)?|console|warnings)\.\w+\(/, 'log.Printf("")'],
    [/^debug\w*\(|^if[ (][\w.]*(?:[dD]ebug|DEBUG|[vV]erbose)\w*[():{}]+$/, 'if(options.debug){}'],
    [/^(?:(?:throw|raise)(?: \w+)?|return|break|continue)$/, 'throw error'],
  ],
};

const SLASH_COMMENT = /(?<![:\\])\/\/.*|\/\*[^]*?\*\//;
const HASH_COMMENT = /(?<!\S)#.*/;

/** Returns undefined for a file in which each character can matter, such as a template or a script. */
export function findCodeSyntax(path: string): JoinedCodeSyntax | undefined {
  const language = findLanguage(path);
  if (language === undefined || language.hasCommands) return undefined;
  const { code = {}, comments, literals } = language;
  const join = (kind: PatternKind, flags = ''): RegExp =>
    anyOf([...(COMMON_CODE[kind] ?? []), ...(code[kind] ?? [])], flags);
  const comment = comments?.line === '#' ? HASH_COMMENT : SLASH_COMMENT;
  return {
    isIndented: code.isIndented === true,
    literals: literals ?? new RegExp(`${comment.source}|${join('literals').source}`),
    headers: join('headers'),
    declarations: join('declarations'),
    minor: join('minor'),
    annotations: join('annotations', 'g'),
  };
}
