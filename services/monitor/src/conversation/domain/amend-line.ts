import { mentions, ownWords } from './own-words.ts';

const AMEND_LINE = /^ {0,3}(@[\w.-]*\w)[,:]?[ \t]+amend[ \t]+#?(\d{1,9})[.!]?[ \t]*$/gim;

/** The numbers in the lines `@whoosh amend #7`, outside of quotes and code. */
export function amendedBriefs(body: string, names: readonly string[]): number[] {
  return [...ownWords(body).matchAll(AMEND_LINE)]
    .filter(([, to = '']) => mentions(to, names))
    .map(([, , brief]) => Number(brief));
}
