/**
 * Screenshots become attachments of the status comment on the issue, which notifies nobody. The pull request may not exist yet. An attachment of the
 * issue itself would count as an edit of its text, and would reach the next agent as a part of its task.
 */
import { type CallContext, type HandlerOf } from '@whoosh/bus';
import { CallError, proof, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { Semaphore } from '@whoosh/lifecycle';
import { marker } from '../../base/domain/marker.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';
import { screenshotName } from './domain/screenshot-name.ts';

export interface ScreenshotDeps extends Shared {
  /** Off by `WHOOSH_GITEA_COMMENTS=false`. */
  readonly mayComment: boolean;
}

type Call = typeof proof.attachScreenshot;

export function attachScreenshot(deps: ScreenshotDeps) {
  // A repeated request must see what the first one has stored.
  const oneAtATime = new Semaphore(1);
  return async (request: RequestOf<Call>, { principal, signal }: CallContext): Promise<ReplyOf<Call>> => {
    if (principal?.kind !== 'service')
      throw new CallError('permission_denied', 'Agents upload screenshots through the git relay.');
    const content = Buffer.from(request.content, 'base64');
    const file = screenshotName(request.name, content);
    if (file === undefined) throw new CallError('invalid_argument', 'It is no PNG, JPEG, GIF or WebP image.');
    if (!deps.mayComment)
      throw new CallError('failed_precondition', 'It needs a comment, and WHOOSH_GITEA_COMMENTS is false.');
    return await oneAtATime.run(async () => {
      const { issues, number, mark, comment } = await findComment(deps, request.id, signal);
      const attached = comment?.attachments ?? [];
      const known = attached.find(({ name }) => name.endsWith(file.suffix));
      if (known !== undefined) return { id: known.id };
      if (attached.length >= proof.SCREENSHOTS_PER_ATTEMPT_MAX)
        throw new CallError('failed_precondition', `This work has ${attached.length} screenshots already.`);
      const id =
        comment?.id ??
        (await issues.createComment(number, `This comment stores the screenshots of this work.\n\n${mark}`));
      return { id: await issues.attachToComment(id, { name: file.name, content }) };
    });
  };
}

export function listScreenshots(deps: Shared): HandlerOf<typeof proof.listScreenshots> {
  return async (request, { signal }) => {
    const { comment } = await findComment(deps, request.id, signal);
    return { items: (comment?.attachments ?? []).map(({ id, name, bytes }) => ({ id, name, bytes })) };
  };
}

async function findComment({ db, forge, installation }: Shared, taskId: string, signal: AbortSignal) {
  const { attempt, work, repositoryId, number } = await taskStore.get(db, taskId);
  if (work === null || repositoryId === null || number === null)
    throw new CallError('failed_precondition', 'No agent works on this task.');
  const { giteaId } = await repositoryStore.get(db, repositoryId);
  const { issues } = forge.within(signal).repository(giteaId);
  const mark = marker(installation, attempt, 'screenshots');
  // Everybody can write the marker, so the author must match too.
  const own = await forge.getOwnUser();
  const all = (await issues.listComments(number)).filter(
    ({ author }) => own !== undefined && author?.id === own.id,
  );
  const withMark = (wanted: string) => all.find(({ body }) => body.includes(wanted));
  // Work without a status comment, and that of an earlier release, has a comment for its screenshots.
  const comment = withMark(mark) ?? withMark(marker(installation, attempt, 'team'));
  return { issues, number, mark, comment };
}
