import { randomUUID } from 'node:crypto';
import { startGitea } from '@whoosh/servers';
import { GiteaPerson, quickToken, useQuickHooks } from '@whoosh/testkit';
import { IS_SHORT } from '../row.ts';

/** A real Gitea that WHOOSH did not start. WHOOSH works as `operator`, and `dev` is a person. */
export interface TeamGitea extends AsyncDisposable {
  readonly url: string;
  readonly pid: number;
  readonly repositoriesDirectory: string;
  readonly botToken: string;
  readonly developerToken: string;
}

/** It has the repository `acme/orders` with one commit. Both users own it. The short form has quick git hooks and tokens. */
export async function startTeamGitea(): Promise<TeamGitea> {
  await using resources = new AsyncDisposableStack();
  const server = resources.use(await startGitea());
  const { url, admin } = server;
  if (IS_SHORT) await useQuickHooks(server.directory);
  const operator = new GiteaPerson(url, {
    authorization: `Basic ${btoa(`${admin.login}:${admin.password}`)}`,
  });
  const tokenOf = async (login: string) => {
    if (IS_SHORT) return quickToken(server, login, ['all']);
    const request = { name: 'bench', scopes: ['all'] };
    return (await operator.send<{ sha1: string }>('POST', `/users/${login}/tokens`, request)).sha1;
  };
  const developer = { username: 'dev', email: 'dev@example.com', password: randomUUID() };
  await operator.send('POST', '/admin/users', { ...developer, must_change_password: false });
  await operator.send('POST', '/orgs', { username: 'acme' });
  const [owners] = await operator.send<{ id: number }[]>('GET', '/orgs/acme/teams');
  await operator.send('PUT', `/teams/${owners?.id}/members/dev`);
  await operator.send('POST', '/orgs/acme/repos', { name: 'orders', auto_init: true });
  const [botToken, developerToken] = [await tokenOf(admin.login), await tokenOf('dev')];
  const owned = resources.move();
  return {
    url,
    pid: server.process.pid,
    repositoriesDirectory: server.repositoriesDirectory,
    botToken,
    developerToken,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
