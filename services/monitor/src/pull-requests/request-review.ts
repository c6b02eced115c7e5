/** Asks the person who has started the work for a review. */
import { type PullRequest } from '@whoosh/forge';
import { code } from '../base/domain/markdown.ts';
import { type WriteAccess } from '../repositories/access/write-access.ts';
import { type Evidence } from './domain/evidence.ts';
import { type PublishDeps, type PullContext } from './pull-context.ts';

export interface RequestDeps extends Pick<PublishDeps, 'forge'> {
  readonly access: WriteAccess;
}

/**
 * Gitea ignores a request that is still open, so a repetition after a crash does not show. `note` is a sentence when somebody should have
 * been asked, and nobody could.
 */
export async function requestReview(
  deps: RequestDeps,
  context: PullContext,
  pull: PullRequest,
  evidence: Evidence,
): Promise<{ readonly isAsked: boolean; readonly note?: string | undefined }> {
  const { task, remote } = context;
  const starter = task.work.request?.by ?? undefined;
  const obstacle = starter === undefined ? undefined : await ask(deps, context, { pull, evidence }, starter);
  if (starter !== undefined && obstacle === undefined) return { isAsked: true };
  const author = (await remote.issues.find(task.number))?.author?.login;
  const isOther = author !== undefined && author.toLowerCase() !== starter?.toLowerCase();
  if (isOther && (await ask(deps, context, { pull, evidence }, author)) === undefined)
    return { isAsked: true };
  return { isAsked: false, note: obstacle && `Nobody was asked for the review, because ${obstacle}.` };
}

/** Returns why this user cannot be asked. */
async function ask(
  { access }: RequestDeps,
  { due, remote: { pulls } }: PullContext,
  { pull, evidence }: { readonly pull: PullRequest; readonly evidence: Evidence },
  login: string,
): Promise<string | undefined> {
  const isSame = (other: string | undefined): boolean => other?.toLowerCase() === login.toLowerCase();
  if (isSame(pull.author?.login)) return `WHOOSH has opened it with the token of ${code(login)}`;
  if ((await access.refusalOf(due.giteaId, login)) !== undefined)
    return `WHOOSH finds no write access for ${code(login)}`;
  // A request would take the approval back.
  const last = (await pulls.listReviews(pull.number)).findLast(
    ({ author, verdict }) => isSame(author?.login) && verdict !== 'commented',
  );
  if (last?.verdict === 'approved' && !last.isDismissed && evidence.equivalent.includes(last.commit))
    return undefined;
  return (await pulls.requestReview(pull.number, login))
    ? undefined
    : `Gitea does not accept ${code(login)} as a reviewer`;
}
