/**
 * The main workflow without a terminal, from a Design Brief in an empty repository to a verified program, and from a task to
 * its merged pull request. The last line of standard output is one JSON object; everything else is for people.
 */
import { join } from 'node:path';
import { giteaSignIn } from '../run/dev-file.ts';
import { type DevSettings } from '../run/dev-settings.ts';
import { printError } from '../run/print-error.ts';
import { startDevRun, type DevRun } from '../run/start-dev-run.ts';
import { deployedCouncilAgents, type BriefProgress } from './brief-progress.ts';
import { createEmptyRepository, sampleRepository } from './sample-issues.ts';
import { type FinishedProject, projectProblems, projectSummary, runSampleProject } from './sample-project.ts';
import { runSampleTask, type FinishedTask } from './sample-task.ts';
import { ownAgents } from '../run/setup-problems.ts';
import { runMainWorkflow, type Finished } from './watch-main-workflow.ts';
import { giteaBinary } from '../servers/gitea/gitea-binary.ts';
import { printOnStdout as print } from '../progress.ts';
import { stopSignals } from '../processes/stop-signals.ts';

const deadlineSecondsDefault = 240;

/** Returns false when the demo has failed. */
export async function runDemo(settings: DevSettings): Promise<boolean> {
  const startedMs = performance.now();
  const deadlineSeconds = Number(settings.env['DEMO_DEADLINE_SECONDS'] || deadlineSecondsDefault);

  let run: DevRun | undefined;
  let finished: Finished | undefined;
  let task: FinishedTask | undefined;
  let project: FinishedProject | undefined;
  let needsPlan = true;
  let failure: unknown;
  const interrupted = stopSignals(() => run?.supervisor.kill());
  try {
    if (!(deadlineSeconds > 0))
      throw new Error('DEMO_DEADLINE_SECONDS is a number of seconds greater than 0');
    const agents = await ownAgents(settings.env);
    if (agents.length > 0)
      print(`  ! your agent (${agents.join(', ')}) works on the demo, which can cost money. Ctrl-C stops it`);
    // The deadline begins after a download.
    if (settings.hasSample) await giteaBinary();
    const stopping = AbortSignal.any([interrupted, AbortSignal.timeout(deadlineSeconds * 1_000)]);
    run = await startDevRun(settings, print, stopping);
    const file = run.file();
    // On the user's own Gitea, the demo creates no repository and merges no plan, because a merged plan starts more work.
    needsPlan = run.operatorToken !== undefined;
    if (needsPlan) print(`Gitea: ${giteaSignIn(file)}`);
    const repository =
      run.operatorToken === undefined
        ? sampleRepository
        : await createEmptyRepository(file.gitea, run.operatorToken);
    if (needsPlan) print(`created the empty repository ${repository}`);
    finished = await runMainWorkflow(file, repository, print, stopping);
    if (finished.report !== undefined) task = await runSampleTask(file, print, stopping);
    if (needsPlan && task?.status === 'completed')
      project = await runSampleProject(file, finished.job.taskId ?? '', print, stopping);
  } catch (cause) {
    failure = cause;
  }
  const seconds = Math.round((performance.now() - startedMs) / 100) / 10;
  await run?.[Symbol.asyncDispose]();

  const isDone = task?.status === 'completed' && (!needsPlan || project?.brief?.stage === 'done');
  if (finished === undefined || !isDone) {
    if (failure !== undefined) printError(failure, join(settings.directory, 'logs'), print);
    const why = interrupted.aborted ? 'interrupted' : `not done within ${deadlineSeconds} s`;
    for (const sentence of finished?.missing ?? []) print(`missing (${why}): ${sentence}`);
    if (task?.status === 'completed') for (const line of projectProblems(project)) print(`missing: ${line}`);
    else if (task !== undefined)
      print(`missing (${why}): the task is ${task.status ?? 'unknown'}, not completed`);
  } else {
    process.stdout.write(`${JSON.stringify(summary(finished, task, project, seconds))}\n`);
  }
  return isDone;
}

function summary(
  { issue, job, report }: Finished,
  done: FinishedTask | undefined,
  project: FinishedProject | undefined,
  seconds: number,
): object {
  return {
    brief: `${job.repository}#${issue.number}`,
    council: job.council?.id,
    roles: rolesOf(job),
    agents: deployedCouncilAgents(job),
    report,
    ...projectSummary(project),
    task: `${sampleRepository}#${done?.issue.number}`,
    pull_request: done?.pullRequest?.url,
    seconds,
  };
}

function rolesOf({ council }: BriefProgress): Record<string, string> {
  const taken = council?.seats.flatMap(({ role, agent_id }) =>
    agent_id === null ? [] : [[role, agent_id] as const],
  );
  return Object.fromEntries(taken ?? []);
}
