import { randomUUID } from 'node:crypto';
import { type GiteaSettings } from '@whoosh/servers';
import { timed } from '../time-use.ts';
import { GiteaPerson, GiteaRefusal } from './person.ts';
import { quickToken } from './quick-token.ts';
import { adoptRepository, returnServer, startServer, takeServer } from './shared-server.ts';
import { GITEA_PASSWORD as PASSWORD } from './sign-in.ts';

export interface TestGitea extends AsyncDisposable {
  /** Without a slash at its end. */
  readonly url: string;
  readonly databaseFile: string;
  /** The administrator `operator`. */
  readonly admin: GiteaPerson;
  /** Acts with the permissions of this user. */
  as(login: string): GiteaPerson;
  createUser(login: string): Promise<GiteaPerson>;
  /** Returns the text of a new token. Its default scope is `all`. It is a `quickToken`, unless the server is not quick. */
  createToken(login: string, scopes?: readonly string[]): Promise<string>;
  /** `operator` owns it. */
  createOrganization(name: string): Promise<void>;
  /** A public repository with a README on `main`, unless the options say otherwise. */
  createRepository(
    fullName: string,
    options?: { readonly private?: boolean; readonly empty?: boolean },
  ): Promise<{ readonly id: number }>;
  /** Signs in on the web page. The result gets a page or posts a form, and rejects when Gitea refuses. */
  signIn(login: string): Promise<Browser>;
  /** Signs in on the web page and submits one of its forms, for what the API cannot do. */
  submitForm(login: string, path: string, fields: Readonly<Record<string, string>>): Promise<void>;
}

/**
 * A real Gitea that has only the administrator `operator`. Ids continue from earlier tests, and the numbers of issues
 * begin at 1. Needs the global setup of this package.
 *
 * @param settings sections of app.ini. With them, the test starts a server of its own
 * @param isQuick false gives that server Gitea's own git hooks, and personal tokens
 */
export async function openTestGitea(settings?: GiteaSettings, { isQuick = true } = {}): Promise<TestGitea> {
  const shared = await timed('Gitea', () =>
    settings === undefined ? takeServer() : startServer(settings, isQuick),
  );
  const { server, signedIn } = shared;
  const { url } = server;
  const createPersonalToken = async (login: string, scopes: readonly string[] = ['all']) => {
    const token = { name: randomUUID(), scopes };
    return (await signedIn.send<{ sha1: string }>('POST', `/users/${login}/tokens`, token)).sha1;
  };
  const createToken = async (login: string, scopes: readonly string[] = ['all']) =>
    isQuick ? quickToken(server, login, scopes) : createPersonalToken(login, scopes);
  const authorization = `token ${await createToken(server.admin.login)}`;
  const admin = new GiteaPerson(url, { authorization });
  const as = (login: string) => new GiteaPerson(url, { authorization, sudo: login });
  const signIn = async (login: string) => {
    const password = login === server.admin.login ? server.admin.password : PASSWORD;
    const visit = browserOf(url);
    await visit('/user/login', { user_name: login, password });
    // The first page after the sign-in sets the cookie against forged requests.
    await visit('/user/settings');
    return visit;
  };
  const resources = new AsyncDisposableStack();
  resources.defer(() => (settings === undefined ? returnServer(shared) : server[Symbol.asyncDispose]()));
  return {
    url,
    databaseFile: server.databaseFile,
    admin,
    as,
    createToken,
    async createUser(login) {
      const user = { username: login, email: `${login}@example.com`, password: PASSWORD };
      await admin.send('POST', '/admin/users', { ...user, must_change_password: false });
      return as(login);
    },
    async createOrganization(name) {
      await admin.send('POST', '/orgs', { username: name });
    },
    async createRepository(fullName, { private: isPrivate = false, empty = false } = {}) {
      const [owner, name] = fullName.split('/');
      if (empty) await admin.send('POST', `/admin/users/${owner}/repos`, { name, default_branch: 'main' });
      else await adoptRepository(shared, fullName);
      return admin.editRepository(fullName, { private: isPrivate });
    },
    signIn,
    async submitForm(login, path, fields) {
      const visit = await signIn(login);
      await visit(path, fields);
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

type Browser = (path: string, form?: Readonly<Record<string, string>>) => Promise<Buffer>;

function browserOf(url: string): Browser {
  const cookies = new Map<string, string>();
  return async (path, form) => {
    const response = await fetch(`${url}${path}`, {
      redirect: 'manual',
      headers: { cookie: [...cookies].map((cookie) => cookie.join('=')).join('; ') },
      ...(form !== undefined && {
        method: 'POST',
        body: new URLSearchParams({ ...form, _csrf: cookies.get('_csrf') ?? '' }),
      }),
    });
    const content = Buffer.from(await response.arrayBuffer());
    if (response.status >= 400) throw new GiteaRefusal(path, response.status, content.toString());
    for (const cookie of response.headers.getSetCookie()) {
      const [, name = '', value = ''] = /^([^=]*)=([^;]*)/.exec(cookie) ?? [];
      cookies.set(name, value);
    }
    return content;
  };
}
