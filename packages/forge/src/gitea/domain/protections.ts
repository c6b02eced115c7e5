/** What the protection of a branch allows and requires. */
import * as z from 'zod';
import { type MissingChecks, type Requirements } from '../../model.ts';
import { Flag, listOf } from '../documents.ts';
import { matchesBranch, matchesCheck } from './glob.ts';

export const ProtectionDocument = z
  .object({
    rule_name: z.string(),
    enable_push: z.boolean(),
    enable_push_whitelist: z.boolean(),
    push_whitelist_usernames: listOf(z.string()),
    push_whitelist_teams: listOf(z.string()),
    require_signed_commits: Flag,
  })
  .transform((document): Protection => ({
    rule: document.rule_name,
    canPush: document.enable_push,
    users: document.enable_push_whitelist ? document.push_whitelist_usernames : undefined,
    hasTeams: document.push_whitelist_teams.length > 0,
    needsSignatures: document.require_signed_commits,
  }));

export interface Protection {
  readonly rule: string;
  readonly canPush: boolean;
  /** The logins that may push. Undefined: all users with write access. */
  readonly users: readonly string[] | undefined;
  /** Gitea does not tell whether the token's user belongs to a team. */
  readonly hasTeams: boolean;
  readonly needsSignatures?: boolean;
}

/**
 * Gitea lists the rules in the order in which it tries them, and applies the first one that matches.
 * @param login of the token's user; undefined when Gitea does not tell it
 */
export function blockingRule(
  protections: readonly Protection[],
  branch: string,
  login: string | undefined,
): string | undefined {
  const found = protections.find(({ rule }) => matchesBranch(rule, branch));
  if (found === undefined) return undefined;
  const { rule, canPush, users, hasTeams } = found;
  if (!canPush) return rule;
  if (users === undefined || hasTeams || login === undefined) return undefined;
  return users.some((user) => user.toLowerCase() === login.toLowerCase()) ? undefined : rule;
}

export function needsSignatures(protections: readonly Protection[], branch: string): boolean {
  return protections.find(({ rule }) => matchesBranch(rule, branch))?.needsSignatures === true;
}

/** The patterns of a branch's required checks. With none listed, Gitea requires at least one check of any name. */
export const RequiredChecksDocument = z
  .object({ enable_status_check: Flag, status_check_contexts: listOf(z.string()) })
  .transform(({ enable_status_check: isEnabled, status_check_contexts: patterns }) => {
    if (!isEnabled) return [];
    return patterns.length === 0 ? ['*'] : patterns;
  });

/** The commit statuses that WHOOSH sets. */
const OWN_CHECKS = ['whoosh/checks', 'whoosh/proof', 'whoosh/review'];

/** WHOOSH sets its statuses after CI has ended, so it must not wait for them. */
export function isOwnCheck(name: string): boolean {
  return name.startsWith('whoosh/');
}

function isOwnPattern(pattern: string): boolean {
  return (
    isOwnCheck(pattern) ||
    (pattern.includes('whoosh') && OWN_CHECKS.some((name) => matchesCheck(pattern, name)))
  );
}

export function ownChecks(required: readonly string[]): Requirements['ownChecks'] {
  return required
    .filter(isOwnPattern)
    .map((pattern) => ({ pattern, names: OWN_CHECKS.filter((name) => matchesCheck(pattern, name)) }));
}

/** Gitea is content with one status for each pattern, also with one of WHOOSH. */
export function missingChecks(required: readonly string[], reported: readonly string[]): MissingChecks {
  const isMatched = (pattern: string, names: readonly string[]) =>
    names.some((name) => matchesCheck(pattern, name));

  const open = required.filter((pattern) => !isOwnPattern(pattern) && !isMatched(pattern, reported));
  const patterns = open.filter((pattern) => !isMatched(pattern, OWN_CHECKS));
  return { patterns, mayNeedCi: open.length > 0 };
}
