import type { gitea } from '@whoosh/contracts';
import { type DevFile } from './dev-file.ts';
import { messageOf } from './print-error.ts';
import { Rest } from './rest.ts';

/** Why agents could not work on issues in Gitea, such as a missing right of the token. The monitor checks it. */
export async function giteaProblems({
  gateway,
  tokens,
}: Pick<DevFile, 'gateway'> & { readonly tokens: Pick<DevFile['tokens'], 'admin'> }): Promise<string[]> {
  try {
    const view = await new Rest(gateway, tokens.admin).get<gitea.GiteaConnectionView>('/api/v1/gitea');
    const required = view.checks.filter(({ is_optional: isOptional }) => isOptional !== true);
    return required.flatMap(({ problem }) => problem ?? []);
  } catch (cause) {
    return [messageOf(cause)];
  }
}
