import { firstUnits, lastUnits } from './truncate.ts';

/** Keeps the beginning and the end of a long text, because commands print their result last. */
export function shorten(text: string, charactersMax: number): string {
  if (text.length <= charactersMax) return text;
  const half = Math.floor(charactersMax / 2);
  const note = `\n… ${(text.length - 2 * half).toLocaleString('en')} characters left out …\n`;
  const kept = Math.floor((charactersMax - note.length) / 2);
  return `${firstUnits(text, kept)}${note}${lastUnits(text, kept)}`;
}
