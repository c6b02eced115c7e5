/** Runs one check in a prepared workspace, and asks its runners to name each test. */
import { dirname, join } from 'node:path';
import { isCollectedAsTest } from '@whoosh/ecosystems';
import { isCoverageReport } from '@whoosh/ecosystems/coverage';
import {
  REPORT_FILES,
  runnerFiles,
  runnerRequest,
  RUNNERS,
  runnerVariables,
  separateTasks,
} from '@whoosh/ecosystems/runners';
import { type Check } from '@whoosh/environment-plan';
import {
  type EnvironmentOptions,
  readGit,
  type ReusableCheckout,
  withCause,
  type Workspace,
} from '@whoosh/workspace';
import { prepareLine } from './domain/command-line.ts';
import { outcomeOf, type Run, textOf } from './domain/outcome.ts';
import { measureCheck } from './measure/measure-check.ts';
import { watchReports } from './report-files.ts';
import { type RunRequest } from './types.ts';

/** More names could exceed the limit of a variable, and would save little. */
const TEST_FILES_MAX = 200;

export async function runCheck(
  options: EnvironmentOptions,
  place: ReusableCheckout,
  check: Check,
  asked: RunRequest,
): Promise<Run> {
  const { timeoutMs = Infinity, label = '', measured = [] } = asked;
  const { workspace, home } = place;
  const { checkout } = workspace;
  const { files, temporary } = workspace.isolation;
  const folder = join(home, '.whoosh-reports');
  await files.remove(folder);
  const { titles } = runnerRequest(folder, asked);
  const chosen = await findTestFiles(workspace, titles);
  const hidden = await listHidden(workspace, chosen);
  const request = runnerRequest(folder, { ...asked, files: chosen, hidden });
  for (const [name, text] of Object.entries(runnerFiles(request)))
    await files.write(join(folder, name), text, { mode: 0o755 });
  const line = prepareLine(check.run, request);
  const readOwn = await watchReports(files, checkout, check.reports);
  const readAsked = await watchReports(files, folder, REPORT_FILES.inRequestFolder);
  const plain = { line: line.line, variables: runnerVariables(workspace.variables, request) };
  const measuring =
    measured.length > 0 ? await measureCheck(options, place, check, measured, plain) : undefined;
  const { line: command, variables } = measuring ?? plain;
  const clean = (output: string): string => measuring?.cleanOutput(output) ?? output;
  const result = await workspace.run(check.name, command, { variables, timeoutMs, label });
  // The same tests can be in both.
  const own = (await readOwn()).filter((text = '') => !isCoverageReport(text));
  const reports = own.length > 0 ? own : await readAsked();
  const finished = {
    ...line,
    ...result,
    output: clean(result.output),
    wholeOutput: clean(separateTasks(result.wholeOutput)),
    ...printedFolders(place),
    temporary: temporary.find(home),
    reports,
  };
  const outcome = outcomeOf(finished);
  const { hasLostServer } = result;
  return { ...outcome, ...(await measuring?.finish(outcome)), hasLostServer, text: textOf(finished) };
}

/** Runs the `prepare` of a check. Returns undefined when it passes, and otherwise the run that stands for the check. */
export async function prepareCheck(
  place: ReusableCheckout,
  { name, prepare }: Check,
): Promise<Run | undefined> {
  if (prepare === undefined) return undefined;
  const result = withCause(await place.workspace.run(`install for ${name}`, prepare));
  if (result.exitCode === 0) return undefined;
  const printed = printedFolders(place);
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
export function printedFolders({ workspace, home }: ReusableCheckout): Record<'checkout' | 'home', string> {
  const sandbox = workspace.isolation.sandboxOf(workspace.checkout);
  return { checkout: sandbox.translate(workspace.checkout), home: sandbox.translate(home) };
}

/** Returns the test files of other folders than the chosen ones, where their runner would build them. */
async function listHidden(workspace: Workspace, chosen: readonly string[]): Promise<string[]> {
  const ending = RUNNERS.find(({ hidesFiles }) => hidesFiles && chosen[0]?.endsWith(hidesFiles))?.hidesFiles;
  if (ending === undefined) return [];
  const [{ checkout, isolation }, folders] = [workspace, new Set(chosen.map((path) => dirname(path)))];
  return (await readGit(workspace, ['ls-files', '-z', `*${ending}`]))
    .split('\0')
    .filter((path) => path !== '' && !folders.has(dirname(path)))
    .map((path) => isolation.sandboxOf(checkout).translate(join(checkout, path)));
}

/** Returns the test files that have one of these titles. Returns none when a title is in no such file, because a helper can define a test. */
async function findTestFiles(workspace: Workspace, titles: readonly string[]): Promise<string[]> {
  if (titles.length === 0) return [];
  const patterns = titles.flatMap((title) => ['-e', title]);
  const args = ['grep', '-zoFI', '--no-line-number', '--no-column', '--no-color', ...patterns];
  // git fails when it finds nothing.
  const lines = (await readGit(workspace, args).catch(() => '')).split('\n').map((line) => line.split('\0'));
  const inTests = lines.filter(([path = '']) => isCollectedAsTest(path));
  const found = new Set(inTests.map(([, title]) => title));
  const paths = [...new Set(inTests.map(([path = '']) => path))];
  return titles.every((title) => found.has(title)) && paths.length <= TEST_FILES_MAX ? paths : [];
}
