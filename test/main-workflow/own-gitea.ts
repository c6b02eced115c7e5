/** A Gitea server that WHOOSH did not start, as a user has one. */
import { startGitea } from '@whoosh/servers';
import { GiteaPerson, quickToken, useQuickHooks } from '@whoosh/testkit';

export interface OwnGitea extends AsyncDisposable {
  readonly url: string;
  /** Returns the text of a new token of `operator`. */
  createToken(scopes?: readonly string[]): Promise<string>;
}

/** It has the repository `acme/orders` with one commit and without labels. */
export async function startOwnGitea(): Promise<OwnGitea> {
  await using resources = new AsyncDisposableStack();
  const server = resources.use(await startGitea());
  const { url, admin } = server;
  await useQuickHooks(server.directory);
  const operator = new GiteaPerson(url, {
    authorization: `Basic ${btoa(`${admin.login}:${admin.password}`)}`,
  });
  await operator.send('POST', '/orgs', { username: 'acme' });
  await operator.send('POST', '/orgs/acme/repos', { name: 'orders', auto_init: true });
  const owned = resources.move();
  return {
    url,
    createToken: (scopes = ['all']) => quickToken(server, admin.login, scopes),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
