/** A test that is bent to a bug looks like a wanted change. This file decides when showing it is not enough. */
import { type OldTestsVerdict } from './runs/judge-old-tests.ts';

export interface ConsentRule {
  /** No old test may fail or go. */
  readonly isStrict: boolean;
  /** No old test may fail, unless it goes with its code. */
  readonly keepsExpectations: boolean;
  /** No expected value may change. */
  readonly isRefactoring: boolean;
  /** The folders of acceptance tests, in which the strict rule holds. */
  readonly folders: readonly string[];
}

/** Returns a line for each weakened test, and for each alteration that needs consent. */
export function listWeakened(
  { weakened = [], altered = [] }: Partial<OldTestsVerdict>,
  rule: ConsentRule,
): string[] {
  const needs = {
    expectation: rule.keepsExpectations || rule.isRefactoring,
    setup: rule.keepsExpectations,
    unchecked: false,
    removal: false,
  };
  const named = altered.filter(
    ({ is, path }) =>
      rule.isStrict || needs[is] || rule.folders.some((folder) => path.startsWith(`${folder}/`)),
  );
  return [...new Set([...named.map(({ text }) => text), ...weakened])];
}

/** Says why alterations count as weakened, where the change itself or a setting is the reason. */
export function explainConsent({ isStrict, isRefactoring }: ConsentRule): string[] {
  if (isStrict) return ['By the strict rule, each old test that fails or is removed counts as weakened.'];
  return isRefactoring ? ['In a refactoring, a changed expectation counts as a weakened test.'] : [];
}
