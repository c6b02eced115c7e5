const MERGE_MESSAGES = [
  // Gitea and Forgejo
  /^Merge pull request '(?<title>.+)' \([#!]\d+\) from /,
  // GitHub and Bitbucket
  /^Merge(?: pull request #\d+ from .*|d in .*\(pull request #\d+\))\n\n(?<title>.+)/,
  // GitLab
  /^Merge branch .*\n\n(?<title>.+)\n[^]*^See merge request /m,
  // GitHub, where the repository takes the title as the subject
  /^(?!Merge (?:branch|pull|remote))(?<title>.+ \(#\d+\))(?:\n|$)/,
  // A title that a person has written.
  /^(?!Merge|Auto.?merge|Pull )(?<title>.+)/i,
];

/** Returns the title of the pull request that the message of a merge commit names. */
export function findMergeTitle(message: string): string | undefined {
  const text = message.replaceAll('\r', '');
  return MERGE_MESSAGES.map((pattern) => pattern.exec(text)?.groups?.['title']).find(Boolean);
}
