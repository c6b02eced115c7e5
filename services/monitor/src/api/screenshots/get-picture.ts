import { type HandlerOf } from '@whoosh/bus';
import { type briefs, CallError, proof } from '@whoosh/contracts';
import { type ForgeContent } from '@whoosh/forge';
import { findView } from '../../projects/status/store.ts';
import { type Repositories } from '../../repositories/index.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type Shared } from '../../tasks/shared.ts';

type Deps = Pick<Shared, 'db' | 'forge'> & Pick<Repositories, 'connection'>;

/** Serves only files on the issue of the trial, because the token of WHOOSH could read those of other repositories too. */
export function getPicture(
  { db, forge, connection }: Deps,
  files: ForgeContent,
): HandlerOf<typeof briefs.getPicture> {
  return async ({ id, picture_id: wanted }, { signal }) => {
    const missing = new CallError('not_found', `The brief ${id} has no such screenshot.`);
    const view = await findView(db, id);
    const trial = view?.product?.trial;
    const named = [
      ...(trial?.preview?.pages.flatMap(({ after }) => [after.desktop, after.phone]) ?? []),
      ...(trial?.screenshots.map((each) => each.id) ?? []),
    ];
    if (!view || !trial || !named.includes(wanted)) throw missing;
    const { giteaId } = await repositoryStore.get(db, view.repository_id);
    const comments = await forge.within(signal).repository(giteaId).issues.listComments(trial.issue);
    const file = comments.flatMap(({ attachments }) => attachments).find((each) => each.id === wanted);
    if (file === undefined || file.bytes > proof.SCREENSHOT_BYTES_MAX || connection.current === undefined)
      throw missing;
    const content = await files.readAttachment(connection.current, file, signal);
    return { content: Buffer.from(content).toString('base64') };
  };
}
