/** Reads the files and commits of a pull request, and withdraws one with a secret. */
import { ForgeError, type ForgeRepository, isUnavailableAfter, type PullRequest } from '@whoosh/forge';
import { type AttemptContext } from '../tasks/attempt-context.ts';
import { checkDiff, type CheckedDiff } from './domain/diff-check.ts';
import { secretComment } from './domain/issue-comments.ts';
import { checkSignatures } from './domain/signatures.ts';
import { type PublishDeps } from './pull-context.ts';

export async function checkCommits(
  { tokens, filesMax }: PublishDeps,
  { pulls, branches }: ForgeRepository,
  { number, baseBranch }: PullRequest,
): Promise<CheckedDiff> {
  const [files, text] = await Promise.all([pulls.listFiles(number), pulls.getDiff(number)]);
  const diff = checkDiff(files, text, tokens(), filesMax);
  if (diff.secrets.length > 0) return diff;
  const rule = await branches.getSignatureRule(baseBranch);
  if (rule === 'not_required') return diff;
  const { problems, warnings } = checkSignatures(baseBranch, rule, await pulls.listSignatures(number));
  return { ...diff, problems: [...diff.problems, ...problems], warnings: [...diff.warnings, ...warnings] };
}

/**
 * A secret is in Gitea already, so a person must revoke it. The comment comes first: after a crash, the next reconciliation may find a closed pull
 * request, and then nothing else would ask for this. Removing the branch limits who can read the secret.
 */
export async function withdraw(
  deps: PublishDeps,
  { due, task, remote }: AttemptContext,
  pull: PullRequest,
  secrets: readonly string[],
): Promise<PullRequest> {
  const { branch } = task.work;
  deps.log.warn({ task: task.id, branch, kinds: secrets }, 'secret found in a pull request, closing it');
  await deps.comments.ensure(due, secretComment(pull.number, secrets));
  const isDeleted = await deleteBranch(deps, remote, branch);
  if (!isDeleted) await deps.comments.ensure(due, secretComment(pull.number, secrets, branch));
  return remote.pulls.close(pull.number);
}

/** Returns false when Gitea does not delete this branch, for example because it is protected. Throws when Gitea is unavailable. */
async function deleteBranch(
  { forge, log }: PublishDeps,
  { branches }: ForgeRepository,
  branch: string,
): Promise<boolean> {
  try {
    await branches.delete(branch);
    return true;
  } catch (error) {
    if (!(error instanceof ForgeError) || (await isUnavailableAfter(forge, error))) throw error;
    log.warn({ err: error, branch }, 'branch with a secret not deleted, asking for a person');
    return false;
  }
}
