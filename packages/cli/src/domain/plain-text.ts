// oxlint-disable-next-line no-control-regex -- these are what it removes
const CONTROL = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g;

/** Removes control characters. A title from Gitea could otherwise change the user's terminal. */
export function plainText(text: string): string {
  return text.replaceAll(CONTROL, '');
}

/** The monitor writes Markdown for Gitea. Code stays as it is. */
export function withoutMarkup(markdown: string): string {
  return markdown.replaceAll(
    /(`+)[^]*?\1|\\([!-/:-@[-`{-~])|\*\*|\u200b|&lt;|&amp;/g,
    (match, marks, escaped) =>
      marks === undefined ? ((escaped as string | undefined) ?? ENTITIES[match] ?? '') : match,
  );
}

const ENTITIES: Readonly<Record<string, string>> = { '&lt;': '<', '&amp;': '&' };
