import { hasLine } from '../report.ts';
import { type Runner } from '../runner.ts';
import { readDotnetTest } from './output.ts';

/** This runner has no sample: its reader follows published logs, and has never seen a real test framework. */
export const dotnetTest: Runner = {
  name: 'dotnet-test',
  variables: () => ({ DOTNET_CLI_UI_LANGUAGE: 'en' }),
  readers: [readDotnetTest],
  namesOnlyFailures: true,
  // Without a test project, or without a restore of it, the command runs nothing and exits with 0.
  hasExitedEarly: ({ command, lines, reports }) =>
    /\bdotnet test\b(?!.*[>|])/.test(command) &&
    reports.length === 0 &&
    !hasLine(lines, /\bPassed\b|\bTests? (?:run )?(?:summary|succeeded)/),
};
