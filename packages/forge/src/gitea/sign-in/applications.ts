import * as z from 'zod';
import { type Application } from '../../sign-in.ts';
import { Flag, listOf } from '../documents.ts';
import { type Api, parse } from '../http/api.ts';
import { emptyWhenHidden, recover } from '../http/errors.ts';

const PATH = '/user/applications/oauth2';

const Document = z.object({
  id: z.number(),
  client_id: z.string(),
  confidential_client: Flag,
  redirect_uris: listOf(z.string()),
});

/** The application is public, so WHOOSH needs no secret and can find it again by its redirect address. */
export async function ensureApplication(api: Api, redirectUrl: string): Promise<Application | undefined> {
  const find = async (): Promise<Application | undefined> => {
    const [oldest] = (await api.list(PATH, Document).catch(emptyWhenHidden))
      .filter((each) => !each.confidential_client && each.redirect_uris.includes(redirectUrl))
      .toSorted((a, b) => a.id - b.id);
    return oldest && { clientId: oldest.client_id };
  };
  const known = await find();
  if (known !== undefined) return known;
  const wanted = {
    name: 'WHOOSH',
    redirect_uris: [redirectUrl],
    confidential_client: false,
    // Otherwise Gitea asks the person for permission at every sign-in.
    skip_secondary_authorization: true,
  };
  const created = await api.send('POST', PATH, wanted).catch(recover(undefined, 'forbidden'));
  // Two replicas may both have created one. They agree on the oldest.
  return created && ((await find()) ?? { clientId: parse(Document, created).client_id });
}
