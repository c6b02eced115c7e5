/** Makes one word for a POSIX shell, always in single quotes. The coverage hook for Node contains the text of this function. */
export function shellWord(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
