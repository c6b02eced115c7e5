/** Changes texts of an agent so that Gitea takes no order from them. `@name` would notify a person. */
export function harmless(text: string): string {
  return withoutClosingWords(text).replaceAll(/(?<![\w`./@])@+(?=[a-z0-9])/gi, '');
}

/**
 * `closes #3` in a commit message would close an issue. Gitea needs the keyword directly before the reference, so one word between them is
 * enough. The expression has the flag `u`, because Gitea reads "ſ" as "s".
 */
export function withoutClosingWords(text: string): string {
  return text.replaceAll(
    /\b(clos(?:e|es|ed|ing)|fix(?:es|ed|ing)?|resolv(?:e|es|ed|ing)|reopen(?:s|ed|ing)?)(:?\s+)(?=[\w./-]*[#!]\d|https?:\/\/)/giu,
    '$1$2issue ',
  );
}
