/** What a verification reports beside its results. This file loads no schema. */

export type RunReason =
  | 'checks'
  | 'plan_choice'
  | 'empty_build_cache'
  | 'failure_on_base'
  | 'repeat_failure'
  | 'passed_alone'
  | 'unexplained_failure'
  | 'changed_test_support'
  | 'no_single_tests'
  | 'proof'
  | 'proof_repeat'
  | 'confirmation'
  | 'old_tests'
  | 'control'
  | 'acceptance'
  | 'reproduction'
  | 'untested';

export interface RunRecord {
  side: 'change' | 'base';
  reason: RunReason;
  checks: readonly string[];
  /** Null when the whole check has run. */
  tests: readonly string[] | null;
  /** It is 0 in a checkout that was prepared already. */
  preparation_ms: number;
  /** The preparation does not count. */
  duration_ms: number;
  is_stopped?: true;
}

/** A row that has no final answer yet. */
export type OpenAnswer = 'checks' | 'proof' | 'weakened';

/** The id of a transcript's entry begins so when the entry is a row. Its status is missing when the answer is unknown. */
export const ROW_ENTRY_PREFIX = 'row:';
