/** The default of Gitea's setting `CLOSE_KEYWORDS`. The API does not show the setting. */
const CLOSING = /\b(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?):?\s+#(\d{1,9})\b/gi;

export function closedIssues(title: string, body: string): number[] {
  return [...new Set(Array.from(`${title}\n${body}`.matchAll(CLOSING), ([, number]) => Number(number)))];
}
