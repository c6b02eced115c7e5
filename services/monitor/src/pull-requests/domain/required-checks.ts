/**
 * Whether the checks that the base branch requires have reported about a commit. CI needs some time after a push until it reports that
 * it runs. Until then, Gitea knows no check or only a part of them, which looks like a success.
 */

/** CI that is switched off never reports. Then a person decides. */
export const REQUIRED_CHECKS_WAIT_MS = 30 * 60_000;

/** From the protection of the base branch. */
export interface RequiredChecks {
  readonly isEnabled: boolean;
  /** Patterns for the names of checks: `*` stands for any part. Empty: every check that reports, and at least one. */
  readonly patterns: readonly string[];
}

/** @param reported the names of the checks that have reported, with any state */
export function missingChecks(
  { isEnabled, patterns }: RequiredChecks,
  reported: readonly string[],
): readonly string[] {
  if (!isEnabled) return [];
  const required = patterns.length === 0 ? ['*'] : patterns;
  return required.filter((pattern) => !reported.some((name) => matches(pattern, name)));
}

function matches(pattern: string, name: string): boolean {
  const parts = pattern.split(/\*+/).map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join('.*')}$`, 's').test(name);
}
