/** Removes the user and the password from each URL in a text. */
export function withoutLogins(text: string): string {
  return text.replaceAll(/:\/\/[^\s/]*@/g, '://').replace(/^[^\s/@:]+:[^\s/]*@/, '');
}

/** Returns a filter that keeps the matching lines of a settings file, by default without logins. */
export function keepLines(kept: RegExp, clean = withoutLogins): (text: string) => string {
  return (text) =>
    text
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => kept.test(line))
      .map((line) => `${clean(line)}\n`)
      .join('');
}
