/**
 * A server can be unavailable for hours. When the transfers of a round have waited this long, the round fails with git's message, and the
 * work stays in its folder.
 */
import { tasks } from '@whoosh/contracts';
const REPEATED_FOR_MS = 24 * 60 * 60_000;

/** What git and curl print when the server, or a server behind it, does not answer at the moment. */
const UNAVAILABLE = [
  /returned error: (?:429|50[0234])/,
  /Failed to connect to|Could not resolve host|Connection (?:refused|reset|timed out)/i,
  /Empty reply from server|Recv failure|transfer closed|HTTP 50[0234]/,
  // Git LFS.
  /Server error.*(?: from HTTP 50[0234])|Rate limit exceeded/,
  // The connection broke, for example while a laptop slept.
  /RPC failed; curl \d|Operation timed out|SSL_ERROR_SYSCALL/,
];

/**
 * Whether a failed fetch or push can succeed when it is repeated later.
 *
 * @param waitedMs how long the transfers of this round have waited for a server
 */
export function isWorthRepeating(stderr: string, waitedMs: number): boolean {
  return waitedMs < REPEATED_FOR_MS && isServerUnavailable(stderr);
}

function isServerUnavailable(stderr: string): boolean {
  return UNAVAILABLE.some((pattern) => pattern.test(stderr));
}

/** Whether a push failed because other people have pushed to the branch. */
export function hasMoved(stderr: string): boolean {
  return (
    /fetch first|stale info|non-fast-forward|cannot lock ref/.test(stderr) &&
    !/exists; cannot create/.test(stderr)
  );
}

/** The existing branches that prevent a branch of this name: git cannot store `whoosh` and `whoosh/7-hello` at once. */
export function blockingBranches(branch: string, existing: Iterable<string>): string[] {
  return [...existing].filter((other) => branch.startsWith(`${other}/`) || other.startsWith(`${branch}/`));
}

/** Why Gitea or the git relay rejects a push for good, for the people at the issue. Undefined for other errors. */
export function rejectionReason(stderr: string): string | undefined {
  const branch = /Not allowed to push to protected branch (\S+)/.exec(stderr)?.[1];
  if (branch !== undefined) {
    return `A rule in Gitea protects the branch \`${branch}\`. Allow WHOOSH's user to push to \`${branch.replace(/\/.*/, '/*')}\`: add a rule for these branches in the settings of the repository, above the present one. Or set \`branch_prefix\` in \`.whoosh.yaml\` to a prefix that the rules allow; a new prefix counts after you remove the label and set it again. ${tasks.NO_LABEL_HINT}`;
  }
  const unsigned = /branch (\S+) is protected from unverified commit/.exec(stderr)?.[1];
  if (unsigned !== undefined) {
    return `A rule in Gitea requires signed commits on the branch \`${unsigned}\`. An operator must give WHOOSH a signing key, and add it to the account of WHOOSH in Gitea.`;
  }
  // The relay explains what Gitea rejects in sentences. Git's own reasons are words such as `pre-receive hook declined`.
  return /\[remote rejected\] .* -> \S+ \((.+\.)\)$/m.exec(stderr)?.[1];
}
