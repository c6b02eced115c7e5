/** A Gitea server that WHOOSH did not start, as a user has one. */
import { randomUUID } from 'node:crypto';
import { startGitea } from '@whoosh/devkit';
import { GiteaPerson } from '@whoosh/testkit';

export interface OwnGitea extends AsyncDisposable {
  readonly url: string;
  /** Returns the text of a new token of `operator`. */
  createToken(scopes?: readonly string[]): Promise<string>;
}

/** It has the repository `acme/orders` with one commit and without labels. */
export async function startOwnGitea(): Promise<OwnGitea> {
  await using resources = new AsyncDisposableStack();
  const { url, admin } = resources.use(await startGitea());
  const operator = new GiteaPerson(url, {
    authorization: `Basic ${btoa(`${admin.login}:${admin.password}`)}`,
  });
  await operator.send('POST', '/orgs', { username: 'acme' });
  await operator.send('POST', '/orgs/acme/repos', { name: 'orders', auto_init: true });
  const owned = resources.move();
  return {
    url,
    async createToken(scopes = ['all']) {
      const token = { name: randomUUID(), scopes };
      return (await operator.send<{ sha1: string }>('POST', `/users/${admin.login}/tokens`, token)).sha1;
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
