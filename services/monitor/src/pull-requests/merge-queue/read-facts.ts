/** Reads from the forge what the rules of the queue decide on. */
import { type Forge, ForgeError, type ForgeRepository, type PullRequest, type Review } from '@whoosh/forge';
import { type AttemptContext } from '../../tasks/attempt-context.ts';
import { type Entry } from './domain/entry.ts';
import { type Facts, type LastFacts } from './domain/step-entry.ts';
import { findWithdrawal } from './domain/withdrawal.ts';

export async function readBase(
  { merging }: ForgeRepository,
  { baseBranch, baseCommit: commit, headCommit }: PullRequest,
): Promise<Facts['base']> {
  if (commit === '') throw new ForgeError('not_found', `The branch ${baseBranch} does not exist.`);
  return { commit, isInHead: (await merging.listCommits(commit, headCommit, 1)).length === 0 };
}

export async function readAdmittedCi(
  { ci }: ForgeRepository,
  { commits }: Entry,
): Promise<Facts['admittedCi']> {
  const [admitted, ...merges] = commits;
  return admitted === undefined || merges.length === 0 ? [] : (await ci.listChecks(admitted)).checks;
}

/** Any other style would drop the merge with which a step resolves the conflict of its project branch. */
export function requiredStyle({ step }: Pick<AttemptContext['task'], 'step'>): 'merge' | undefined {
  return step?.merges === undefined ? undefined : 'merge';
}

/** What people can take back at any moment comes last. */
export async function readLastFacts(
  forge: Forge,
  { task, remote }: AttemptContext,
  { number, baseBranch }: PullRequest,
): Promise<{ readonly last: LastFacts; readonly reviews: readonly Review[] }> {
  const { issues, pulls, branches, merging } = remote;
  const [{ mergeStyle }, rule, blockers, own] = await Promise.all([
    remote.get(),
    branches.getSignatureRule(baseBranch),
    // Gitea would refuse without a reason.
    issues.listBlockers(number),
    forge.getOwnUser(),
  ]);
  const style = requiredStyle(task) ?? mergeStyle;
  const commits = style === 'fast-forward-only' ? await pulls.listCommits(number) : [];
  const signatures =
    rule !== 'required' ? 'not_required' : (await merging.canSign()) ? 'forge_signs' : 'no_key';
  const [issue, reviews] = await Promise.all([issues.find(task.number), pulls.listReviews(number)]);
  const events = issue === undefined ? [] : (await issues.getTimeline(task.number)).events;
  const last = {
    withdrawal: findWithdrawal({ task, issue, events, login: own?.login }),
    style,
    hasMergeCommits: commits.some(({ parents }) => parents.length > 1),
    hasBlocker: blockers.some((blocker) => blocker !== 'hidden'),
    signatures,
  } as const;
  return { last, reviews };
}
