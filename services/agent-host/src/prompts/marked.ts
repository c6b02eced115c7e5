export { delimit as marked } from '@whoosh/stdx';

/** Keeps the beginning and says how much is missing. */
export function limited(text: string, charactersMax: number): string {
  if (text.length <= charactersMax) return text;
  return `${text.slice(0, charactersMax)}\n[${text.length - charactersMax} more characters are not shown]`;
}
