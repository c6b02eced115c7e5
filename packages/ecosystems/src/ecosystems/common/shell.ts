import { shellWord } from '@whoosh/stdx';

/** Makes one word for the shell from any text. A plain word gets no quotes, because people read these commands. */
export function quote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : shellWord(word);
}
