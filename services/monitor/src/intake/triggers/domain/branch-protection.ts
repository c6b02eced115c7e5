/** Whether a protected branch in Gitea would reject the push of an agent. Otherwise this shows only after the work, which has its cost. */

export interface BranchProtection {
  /** `*` stands for a part of a branch name without a slash, `**` for any part. */
  readonly rule: string;
  readonly canPush: boolean;
  /** The logins that may push. Undefined: all users with write access. */
  readonly users: readonly string[] | undefined;
  /** Gitea does not tell whether WHOOSH's user belongs to a team. */
  readonly hasTeams: boolean;
}

/**
 * The rule that prevents the push, or undefined. Gitea applies the first rule that matches.
 * @param login of WHOOSH's user; undefined when Gitea does not tell it
 */
export function preventingRule(
  protections: readonly BranchProtection[],
  branch: string,
  login: string | undefined,
): string | undefined {
  const found = protections.find(({ rule }) => matches(rule, branch));
  if (found === undefined) return undefined;
  const { rule, canPush, users, hasTeams } = found;
  if (!canPush) return rule;
  if (users === undefined || hasTeams || login === undefined) return undefined;
  return users.some((user) => user.toLowerCase() === login.toLowerCase()) ? undefined : rule;
}

function matches(rule: string, branch: string): boolean {
  const pattern = rule
    .split(/(\*\*?)/)
    .map((part) => (part === '**' ? '.*' : part === '*' ? '[^/]*' : RegExp.escape(part)))
    .join('');
  return new RegExp(`^${pattern}$`).test(branch);
}
