/** `make run-dev`: starts everything, opens a brief and a task, prints their progress, and runs until Ctrl-C. */
import { once } from 'node:events';
import { join } from 'node:path';
import { readDevSettings } from '../run/dev-settings.ts';
import { type DevFile, giteaSignIn } from '../run/dev-file.ts';
import { printError } from '../run/print-error.ts';
import { Rest } from '../run/rest.ts';
import { startDevRun, type DevRun } from '../run/start-dev-run.ts';
import { withoutSampleIfNoGitea } from '../sample/sample-fallback.ts';
import { sampleRepository } from '../sample/sample-issues.ts';
import { waitForPlan } from '../sample/sample-plan.ts';
import { giteaProblems } from '../run/gitea-problems.ts';
import { modelProblems } from '../run/model-problems.ts';
import { ownAgents, setupProblems } from '../run/setup-problems.ts';
import { runSampleTask } from '../sample/sample-task.ts';
import { addRepository, runMainWorkflow } from '../sample/watch-main-workflow.ts';
import { loadEnvironment } from '../files/load-environment.ts';
import { stateDirectory } from '../paths.ts';
import { type PrintLine } from '../progress.ts';
import { stopSignals } from '../processes/stop-signals.ts';

const PLAN_TIMEOUT_MS = 60_000;

const print: PrintLine = (line) => void process.stdout.write(`${line}\n`);

let run: DevRun | undefined;
let directory = stateDirectory;
const stopping = stopSignals(() => run?.supervisor.kill());
let exitCode = 0;
try {
  const settings = await withoutSampleIfNoGitea(readDevSettings(loadEnvironment()), print);
  directory = settings.directory;
  const startedMs = performance.now();
  run = await startDevRun(settings, print, stopping);
  print(`Everything is ready (${((performance.now() - startedMs) / 1_000).toFixed(1)} s).\n`);
  sayAddresses(run.file(), directory);
  const problems = await Promise.all([
    setupProblems(settings.env),
    modelProblems(run.file()),
    giteaProblems(run.file()),
  ]);
  for (const problem of problems.flat()) print(`  ! ${problem}`);
  if (settings.hasSample) await followMainJob(run, await ownAgents(settings.env));
  else print('Agents run as your user on this machine. Start them only for issues of people whom you trust.');
  if (!stopping.aborted) {
    print('\nRunning. Ctrl-C stops everything; the data stays until `make reset`.');
    await once(stopping, 'abort');
  }
} catch (cause) {
  if (!stopping.aborted) {
    exitCode = 1;
    printError(cause, join(directory, 'logs'), print);
  }
}
if (run !== undefined) {
  print('\nStopping …');
  await run[Symbol.asyncDispose]();
  print('Stopped all processes.');
}
process.exit(exitCode);

async function followMainJob(devRun: DevRun, agents: readonly string[]): Promise<void> {
  try {
    if (agents.length > 0) {
      const { gateway, tokens } = devRun.file();
      await addRepository(new Rest(gateway, tokens.admin), sampleRepository);
      print(
        `No sample issues are opened, because the work of your agent (${agents.join(', ')}) can cost money. Order work on the page, in ${sampleRepository}.`,
      );
      return;
    }
    const { issue, report } = await runMainWorkflow(devRun.file(), sampleRepository, print, stopping);
    if (report === undefined) return;
    print(
      `  • first BarReport of the council: window ${report.window_id}, beats ${report.from_beat}–${report.to_beat}, ${report.agents_reporting} agents reporting`,
    );
    await runSampleTask(devRun.file(), print, stopping);
    const brief = { repository: sampleRepository, number: issue.number };
    const task = await waitForPlan(
      devRun.file(),
      brief,
      AbortSignal.any([stopping, AbortSignal.timeout(PLAN_TIMEOUT_MS)]),
    );
    const plan = task?.pull_request;
    if (plan) print(`  • the council's plan: ${plan.url}. Merge it, and agents work on its steps`);
  } catch (cause) {
    // The system itself runs. Keep it running, so that the user can find the cause.
    printError(cause, join(directory, 'logs'), print);
  }
}

function sayAddresses(file: DevFile, where: string): void {
  const lines = [
    ['page', file.page_url],
    ['REST', `${file.gateway}/api/v1 (API page: ${file.gateway}/docs)`],
    [
      'Gitea',
      giteaSignIn(file) ||
        file.gitea ||
        'connect yours on the page, under "repositories", or with `npx whoosh gitea connect ADDRESS`',
    ],
    ['pulse', `${file.pulse}/api/v1/status`],
    ['reverb', `${file.reverb}/api/v1/windows`],
    ['NATS', file.nats],
    ['all', `${join(where, 'dev.json')} (addresses, tokens), ${join(where, 'logs')}`],
  ] as const;
  for (const [name, value] of lines) print(`  ${name.padEnd(7)} ${value}`);
  print('');
}
