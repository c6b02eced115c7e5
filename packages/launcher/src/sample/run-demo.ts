/**
 * The main workflow without a terminal, from a Design Brief in an empty repository to a verified program, and from a task to
 * its merged pull request. The last line of standard output is one JSON object; everything else is for people.
 */
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { STEP_MS_MAX } from '@whoosh/servers/limits';
import { commandLine, printOnStdout as print } from '@whoosh/servers/messages';
import { stopSignals } from '@whoosh/servers/processes';
import { giteaSignIn } from '../run/dev-file.ts';
import { type DevSettings } from '../run/dev-settings.ts';
import { messageOf } from '../run/print-error.ts';
import { DemoLimit } from './demo-limit.ts';
import { startDevRun, type DevRun } from '../run/start-dev-run.ts';
import { deployedCouncilAgents, type BriefProgress } from './brief-progress.ts';
import { createEmptyRepository, sampleRepository } from './sample-issues.ts';
import { type FinishedProject, projectProblems, projectSummary, runSampleProject } from './sample-project.ts';
import { runSampleTask, type FinishedTask } from './sample-task.ts';
import { ownAgents } from '../run/setup-problems.ts';
import { runMainWorkflow, type Finished } from './watch-main-workflow.ts';
import { installPrograms } from '../run/install-programs.ts';

/** A real coding agent works for a long time between two steps that the demo sees. */
const OWN_AGENT_STEP_MS_MAX = 60 * 60_000;
const ABORT_MS_MAX = 5_000;

/** How far the demo has come. */
interface Reached {
  finished?: Finished;
  task?: FinishedTask;
  project?: FinishedProject;
  isDone?: boolean;
}

/** Returns false when the demo has failed. */
export async function runDemo(settings: DevSettings): Promise<boolean> {
  const startedMs = performance.now();
  const reached: Reached = {};
  let run: DevRun | undefined;
  let limit: DemoLimit | undefined;
  const interrupted = stopSignals(() => run?.supervisor.kill());
  try {
    const agents = await ownAgents(settings.env);
    limit = new DemoLimit(settings.env, agents.length > 0 ? OWN_AGENT_STEP_MS_MAX : STEP_MS_MAX);
    if (agents.length > 0)
      print(`  ! your agent (${agents.join(', ')}) works on the demo, which can cost money. Ctrl-C stops it`);
    await installPrograms(settings, print, interrupted);
    limit.begin();
    const stopping = AbortSignal.any([interrupted, limit.signal]);
    run = await startDevRun(settings, print, stopping);
    await Promise.race([play(run, reached, limit, stopping), afterAbort(stopping)]);
  } catch (cause) {
    print(interrupted.aborted ? 'The demo was interrupted.' : messageOf(cause));
  }
  limit?.[Symbol.dispose]();
  const seconds = Math.round((performance.now() - startedMs) / 100) / 10;
  await run?.[Symbol.asyncDispose]();

  const { finished, task, project, isDone } = reached;
  if (finished !== undefined && isDone) {
    process.stdout.write(`${JSON.stringify(summary(finished, task, project, seconds))}\n`);
    return true;
  }
  const ended = limit?.signal.aborted ? limit : undefined;
  const why = interrupted.aborted ? 'interrupted' : (ended?.reason ?? 'failed');
  for (const sentence of missingSteps(reached)) print(`missing (${why}): ${sentence}`);
  if (ended !== undefined) print(`The demo has stopped: ${ended.reason}. ${ended.advice}`);
  else if (run !== undefined && !interrupted.aborted)
    print(
      `Look for the cause in the logs, and run the demo again. ${commandLine('reset')} deletes the data of earlier runs.`,
    );
  print(`Logs: ${join(settings.directory, 'logs')}`);
  return false;
}

/** The steps get a moment to return where they stand, but a request that hangs must not outlast the demo. */
async function afterAbort(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
  await delay(ABORT_MS_MAX, undefined, { ref: false });
}

async function play(run: DevRun, reached: Reached, limit: DemoLimit, stopping: AbortSignal): Promise<void> {
  const report = (line: string): void => {
    limit.note(line);
    print(line);
  };
  limit.note('started');
  const file = run.file();
  let repository = sampleRepository;
  // On the user's own Gitea, the demo creates no repository and merges no plan, because a merged plan starts more work.
  const { operatorToken } = run;
  if (operatorToken !== undefined) {
    report(`Gitea: ${giteaSignIn(file)}`);
    repository = await createEmptyRepository(file.gitea, operatorToken);
    report(`created the empty repository ${repository}`);
  }
  reached.finished = await runMainWorkflow(file, repository, report, stopping);
  if (reached.finished.report === undefined) return;
  reached.task = await runSampleTask(file, report, stopping);
  if (reached.task.status !== 'completed') return;
  if (operatorToken !== undefined)
    reached.project = await runSampleProject(file, reached.finished.job.taskId ?? '', report, stopping);
  reached.isDone = operatorToken === undefined || reached.project?.brief?.stage === 'done';
}

function missingSteps({ finished, task, project }: Reached): readonly string[] {
  if (project !== undefined) return projectProblems(project);
  if (task === undefined) return finished?.missing ?? [];
  return [
    task.status === 'completed'
      ? 'the brief is not done'
      : `the task is ${task.status ?? 'unknown'}, not completed`,
  ];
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
