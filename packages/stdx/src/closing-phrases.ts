/** What Gitea takes for a closing phrase in plain text. The flag `u` is needed, because Gitea reads "ſ" as "s". */
const CLOSING_PHRASE =
  /(?<=^|[\s([])((?:clos(?:e|es|ed)|fix(?:es|ed)?|resolv(?:e|es|ed)|reopen(?:s|ed)?):?) (?=(?:[\w.-]+\/[\w.-]+)?[#!]\d|https?:\/\/\S{1,500}?\/(?:issues|pulls)\/\d)/giu;

/**
 * Doubles the space in `fixes #3`, so that it closes no issue. In a commit message or a title, Gitea acts on these words also within
 * code. Unlike an invisible character, a second space breaks no code that a person copies.
 */
export function spaceClosingPhrases(text: string): string {
  return text.replaceAll(CLOSING_PHRASE, '$1  ');
}
