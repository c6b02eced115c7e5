/** The last part of the demo: the developer merges the plan and each step, until the brief is done. */
import { setTimeout as delay } from 'node:timers/promises';
import { type briefs } from '@whoosh/contracts';
import { STEP_MS_MAX } from '@whoosh/servers/limits';
import { type PrintLine } from '@whoosh/servers/messages';
import { type DevFile } from '../run/dev-file.ts';
import { Rest } from '../run/rest.ts';
import { addComment, mergePullRequest } from './sample-issues.ts';

/** Stays below the gateway's rate limit. */
const POLL_MS = 1_000;
/** WHOOSH needs time to see what the developer has done. */
const POLLS_WHILE_NEEDED_MAX = STEP_MS_MAX / POLL_MS;

export interface FinishedProject {
  /** Its last known state. */
  readonly brief: briefs.BriefView | undefined;
  /** The most steps that were seen in work at the same time. */
  readonly parallelSteps: number;
}

/** Resolves when the brief has ended, when it needs more than a merge, or when the signal aborts. */
export async function runSampleProject(
  { gateway, gitea, tokens }: DevFile,
  briefId: string,
  print: PrintLine,
  signal: AbortSignal,
): Promise<FinishedProject> {
  const rest = new Rest(gateway, tokens.admin);
  const seen = new Set<string>();
  const isNew = (line: string): boolean => !seen.has(line) && Boolean(seen.add(line));
  let brief: briefs.BriefView | undefined;
  let parallelSteps = 0;
  for (let needed = 0; !signal.aborted && needed < POLLS_WHILE_NEEDED_MAX;) {
    brief = await rest.get<briefs.BriefView>(`/api/v1/briefs/${briefId}`).catch(() => brief);
    if (brief !== undefined) {
      const { repository, stage, steps, question } = brief;
      for (const line of progressLines(brief).filter(isNew)) print(`  • ${line}`);
      if (stage === 'done' || stage === 'cancelled') break;
      needed = stage === 'needs_you' ? needed + 1 : 0;
      parallelSteps = Math.max(parallelSteps, steps.filter(({ status }) => status === 'in_work').length);
      if (question?.state === 'open' && isNew(question.text))
        await addComment(gitea, tokens.gitea, brief, 'Take your proposal.');
      const ready = steps.filter(({ status }) => status === 'in_review').map((step) => step.pull_request);
      for (const pull of [brief.plan, brief.amendment, ...ready]) {
        if (pull?.state !== 'open' || !isNew(pull.url)) continue;
        await mergePullRequest(gitea, tokens.gitea, { repository, number: pull.number }, signal);
        print(`  • the developer merged ${pull.url}`);
      }
    }
    await delay(POLL_MS, undefined, { signal }).catch(() => {});
  }
  return { brief, parallelSteps };
}

function progressLines({ stage, text, steps }: briefs.BriefView): string[] {
  return [
    ...steps
      .filter(({ status }) => status === 'in_work')
      .map(({ step, title }) => `step ${step} in work: ${title}`),
    ...steps.flatMap(({ step, pull_request: pull }) =>
      pull ? `step ${step} has a pull request: ${pull.url}` : [],
    ),
    `${stage.replaceAll('_', ' ')}: ${text}`,
  ];
}

/** Says why the brief is not done. */
export function projectProblems(project: FinishedProject | undefined): string[] {
  const brief = project?.brief;
  return brief === undefined
    ? ['the brief was not read']
    : [`the brief is ${brief.stage}: ${brief.text}`, ...brief.needs];
}

/** The fields for the last line of the demo. */
export function projectSummary(project: FinishedProject | undefined): object {
  if (project?.brief === undefined) return {};
  const { plan, stage, steps, criteria } = project.brief;
  return {
    plan: plan?.url,
    stage,
    steps_merged: steps.filter(({ status }) => status === 'merged').length,
    parallel_steps: project.parallelSteps,
    criteria: Object.fromEntries(criteria.map(({ id, status }) => [id, status])),
  };
}
