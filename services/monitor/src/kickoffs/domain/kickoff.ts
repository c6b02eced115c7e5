/**
 * The pull request with the artifacts of a council. Its merge is a person's consent: the steps of the plan become issues, and agents work on
 * one after another.
 */
import { type councils } from '@whoosh/contracts';
import { sanitizeLine } from '../../comments/domain/sanitize.ts';
import { type StatusComment } from '../../comments/domain/status-comment.ts';
import { costLine, type TaskCost } from '../../pull-requests/domain/cost-text.ts';
import { branchName } from '../../tasks/domain/work.ts';
import { type PlanStep } from './plan-steps.ts';

export type Artifact = Pick<councils.ArtifactWithContent, 'kind' | 'path' | 'content'>;

export interface KickoffFile {
  readonly path: string;
  readonly content: string;
}

const PLAN: Artifact['kind'] = 'scaffold_plan';
const TITLE_CHARACTERS_MAX = 200;
const EXTENSION = /\.[a-z][a-z0-9]{0,9}$/i;

/** `whoosh/7-kickoff`, for the second attempt `whoosh/7-kickoff.2`. */
export function kickoffBranch(issue: number, attempt: number, prefix: string | undefined): string {
  return branchName(issue, 'kickoff', attempt, prefix);
}

/**
 * The files of the pull request, in a folder such as `docs/kickoff/7-link-shortener`. Each attempt has its own one, because the repository may
 * have the files of an earlier plan.
 */
export function kickoffFiles(
  { issue, title, attempt }: { readonly issue: number; readonly title: string; readonly attempt: number },
  artifacts: readonly Artifact[],
  folderSuffix = '',
): { readonly files: readonly KickoffFile[]; readonly planPath: string | null } {
  const name = branchName(issue, projectOf(title), attempt, '');
  const pathOf = ({ kind, path }: Artifact): string =>
    `docs/kickoff/${name}${folderSuffix}/${kind.replaceAll('_', '-')}${EXTENSION.exec(path)?.[0] ?? '.md'}`;
  const plan = artifacts.find(({ kind }) => kind === PLAN);
  return {
    files: artifacts.map((artifact) => ({ path: pathOf(artifact), content: artifact.content })),
    planPath: plan === undefined ? null : pathOf(plan),
  };
}

/** The title of a Design Brief without these words. */
function projectOf(title: string): string {
  return title.replace(/^[^\p{L}\p{N}]*design brief[^\p{L}\p{N}]*/iu, '') || title;
}

export interface KickoffText {
  readonly issue: number;
  readonly title: string;
  readonly planPath: string | null;
  readonly steps: readonly PlanStep[];
  /** Off by `WHOOSH_COUNCIL_CREATE_ISSUES=false`. */
  readonly createsIssues: boolean;
  readonly cost: TaskCost;
}

export function kickoffText({ issue, title, planPath, steps, createsIssues, cost }: KickoffText): {
  readonly title: string;
  readonly body: string;
} {
  const consent = `**If you merge this pull request**, WHOOSH creates an issue for each step below, and agents work on one after another. You can change the steps in \`${planPath}\` before the merge. To start nothing, close the pull request.`;
  const list = steps.map(({ step, title: name }) => `${step}. ${name}`).join('\n');
  const parts = [
    `The documents that the council wrote for #${issue}.`,
    createsIssues && steps.length > 0 ? consent : 'Merging it starts no further work.',
    list,
    costLine(cost),
  ];
  return {
    title: `Plan for ${sanitizeLine(projectOf(title), TITLE_CHARACTERS_MAX)}`,
    body: parts.filter((part) => part !== '').join('\n\n'),
  };
}

export function kickoffComment(pullRequest: number, isMerged: boolean): StatusComment {
  const state = isMerged ? 'is merged' : 'has the plan. Read it, and merge it if you agree';
  return { topic: 'kickoff', body: `**Pull request #${pullRequest}** ${state}.` };
}

export interface StepProgress {
  readonly step: number;
  readonly title: string;
  readonly issue: number | null;
  readonly isStarted: boolean;
  readonly isClosed: boolean;
}

export function progressComment(steps: readonly StepProgress[]): StatusComment {
  const closed = steps.filter(({ isClosed }) => isClosed).length;
  const rows = steps.map(({ title, issue, isStarted, isClosed }) => {
    const place = issue === null ? '' : ` #${issue}`;
    const state = isStarted && !isClosed ? ' (in work)' : '';
    return `- [${isClosed ? 'x' : ' '}]${place} ${sanitizeLine(title, TITLE_CHARACTERS_MAX)}${state}`;
  });
  const next =
    closed === steps.length
      ? ' You can close this issue.'
      : ' Each step starts when the issue before it is closed.';
  return {
    topic: 'kickoff_steps',
    body: `**${closed} of ${steps.length} steps are done.**${next}\n\n${rows.join('\n')}`,
  };
}

/** The step to start or to watch: the first one whose issue is open. Undefined when all are closed. */
export function currentStep<Step extends StepProgress>(steps: readonly Step[]): Step | undefined {
  return steps.find(({ isClosed }) => !isClosed);
}
