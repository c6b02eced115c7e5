/** Runs one check in a prepared workspace, and asks its runners to name each test. */
import { join } from 'node:path';
import {
  REPORT_FILES,
  runnerFiles,
  runnerRequest,
  runnerVariables,
  separateTasks,
  type WantedTests,
} from '@whoosh/ecosystems/runners';
import { type Check } from '@whoosh/repository-rules';
import { withCause, type Workspace } from '@whoosh/workspace';
import { prepareLine } from './domain/command-line.ts';
import { outcomeOf, type Run, textOf } from './domain/outcome.ts';
import { watchReports } from './report-files.ts';
import { findTestFiles } from './tracked-files.ts';

export async function runCheck(
  workspace: Workspace,
  home: string,
  check: Check,
  { timeoutMs = Infinity, ...asked }: WantedTests & { readonly timeoutMs?: number | undefined },
): Promise<Run> {
  const { checkout } = workspace;
  const { files, temporary } = workspace.isolation;
  const folder = join(home, '.whoosh-reports');
  await files.remove(folder);
  for (const [name, text] of Object.entries(runnerFiles())) await files.write(join(folder, name), text);
  const { titles } = runnerRequest(folder, asked);
  const request = runnerRequest(folder, { ...asked, files: await findTestFiles(workspace, titles) });
  const line = prepareLine(check.run, request);
  const [readOwn, readAsked] = [
    await watchReports(files, checkout, check.reports),
    await watchReports(files, folder, REPORT_FILES.inRequestFolder),
  ];
  const variables = runnerVariables(workspace.variables, request);
  const result = await workspace.run(check.name, line.line, { variables, timeoutMs });
  // The same tests can be in both.
  const own = await readOwn();
  const reports = own.length > 0 ? own : await readAsked();
  const finished = {
    isCut: false,
    ...line,
    ...result,
    wholeOutput: separateTasks(result.wholeOutput),
    ...printedFolders(workspace, home),
    temporary: temporary.find(home),
    reports,
  };
  return { ...outcomeOf(finished), text: textOf(finished) };
}

/** Runs the `prepare` of a check. Returns undefined when it passes, and otherwise the run that stands for the check. */
export async function prepareCheck(
  workspace: Workspace,
  home: string,
  { name, prepare }: Check,
): Promise<Run | undefined> {
  if (prepare === undefined) return undefined;
  const result = withCause(await workspace.run(`install for ${name}`, prepare));
  if (result.exitCode === 0) return undefined;
  const printed = printedFolders(workspace, home);
  const output = result.output.replaceAll(printed.checkout, '.').replaceAll(printed.home, '~');
  return {
    exitCode: result.exitCode,
    output,
    text: output,
    outputDigest: '',
    isCut: false,
    errors: {},
    gap: 'program',
    isUnprepared: true,
  };
}

/** Returns the paths by which the programs of a workspace know its folders. */
export function printedFolders(
  { checkout, isolation }: Workspace,
  home: string,
): Record<'checkout' | 'home', string> {
  const sandbox = isolation.sandboxOf(checkout);
  return { checkout: sandbox.translate(checkout), home: sandbox.translate(home) };
}
