/** Makes one word for the shell from any text. */
export function quote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Splits a script into commands without regard to quotes: a command with half of a quoted text is not plain. */
export function commandsOf(script: string): string[] {
  return script
    .replaceAll(/\\\n/g, ' ')
    .split(/\n|&&/)
    .map((line) =>
      line
        .replace(/(^|\s)#.*/, '')
        .replaceAll(/\s+/g, ' ')
        .trim(),
    )
    .filter((line) => line !== '');
}
