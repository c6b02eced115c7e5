/** The result of one check of a repository. */
import * as z from 'zod';
import { CHECK_CAUSES, CHECK_STATUSES, type CheckCause } from './check-verdicts.ts';
import { text } from './text.ts';

export const CHECK_NAME_CHARACTERS_MAX = 200;
export const NOTICE_CHARACTERS_MAX = 1_000;
/** The end of a check's output that travels with the result. */
export const CHECK_OUTPUT_CHARACTERS_MAX = 4_000;

/** The names of tests in one list of a check. */
export const CHECK_TESTS_MAX = 50;
export const TEST_NAME_CHARACTERS_MAX = 300;

const TestNames = z.array(text(TEST_NAME_CHARACTERS_MAX)).max(CHECK_TESTS_MAX);

export const CheckResult = z.object({
  name: text(CHECK_NAME_CHARACTERS_MAX).min(1).describe('The name of the check, or its command'),
  status: z
    .enum(CHECK_STATUSES)
    .describe(
      'About the pushed commit. `failed_before`: it has only failures of the base commit, beside something that passes. `could_not_run`: not checked',
    ),
  cause: z
    .enum(Object.keys(CHECK_CAUSES) as CheckCause[])
    .optional()
    .describe('Why it is not checked'),
  tests: z
    .object({
      passed: z.int().min(0).describe('The tests that pass'),
      failed: z.int().min(0).describe('The tests that fail'),
      skipped: z.int().min(0).optional().describe('The tests that were skipped'),
    })
    .optional()
    .describe('The numbers that its test runner reports'),
  exit_code: z.int().nullable().describe('Null when it was stopped at its time limit, or did not start'),
  output: text(CHECK_OUTPUT_CHARACTERS_MAX).describe('The end of its output, or why it could not run'),
  is_hook: z.boolean().optional().describe('It is a git hook, which runs only in a round'),
  base_output: text(CHECK_OUTPUT_CHARACTERS_MAX)
    .optional()
    .describe('The end of its output on the base commit, when it fails there too'),
  new_failures: TestNames.optional().describe('Tests that fail only with the change, where a report exists'),
  known_failures: TestNames.optional().describe('Tests that also fail on the base commit'),
  note: text(NOTICE_CHARACTERS_MAX).optional().describe('Why it has this status, in plain text'),
  next_step: text(NOTICE_CHARACTERS_MAX).optional().describe('In Markdown, before the usual advice'),
  has_rewritten: z
    .boolean()
    .optional()
    .describe('True when it passes, but only after tracked files have changed'),
  has_no_tests: z
    .boolean()
    .optional()
    .describe('True when its runner has found no test. Then it is not checked'),
  is_ignored: z
    .boolean()
    .optional()
    .describe('True when the command ignores the exit code of its tests, and reports none'),
  is_left_out: z.boolean().optional().describe('True for tests that WHOOSH does not run. They wait for CI'),
  is_network: z
    .boolean()
    .optional()
    .describe('True when the proxy has refused an internal address to its install'),
  repairs: TestNames.optional().describe('The repaired steps of the whole run, in Markdown'),
  own_steps: TestNames.optional().describe(
    'The commands of the change that have run in the place of replaced steps',
  ),
  left_out: TestNames.optional().describe('The builds, linters and versions that the whole run lacks'),
  is_not_needed: z
    .boolean()
    .optional()
    .describe(
      'True when it has not run, because no changed file concerns it. Then `status` and `cause` do not count',
    ),
  is_obstructed: z
    .boolean()
    .optional()
    .describe('With `failed_before`: the failures lack a variable, a server or a program, which CI may have'),
  is_slow: z.boolean().optional().describe('With the cause `time`: it has not run here, and is left to CI'),
  run: text(CHECK_NAME_CHARACTERS_MAX)
    .optional()
    .describe('With `is_slow`: the command, unless it is the name'),
  duration_ms: z
    .int32()
    .min(0)
    .optional()
    .describe('Of its run with the change, from ten seconds on. With `is_slow`: the expected one'),
});
export type CheckResult = z.infer<typeof CheckResult>;
