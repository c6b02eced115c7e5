/** What a person does to sign in to WHOOSH with Gitea, without a browser. */

/** The password of the users that `TestGitea.createUser` makes. */
export const GITEA_PASSWORD = 'Password-of-a-test-1';

export interface GiteaAccount {
  readonly login: string;
  readonly password?: string;
}

/** Signs in on Gitea's page. The result visits an address, or sends a form there, and returns where Gitea redirects to. */
export async function signInOnPage(
  pageUrl: string,
  loginPath: string,
  { login, password = GITEA_PASSWORD }: GiteaAccount,
): Promise<(path: string, form?: Record<string, string>) => Promise<string | null>> {
  const cookies = new Map<string, string>();
  const visit = async (path: string, form?: Record<string, string>) => {
    const response = await fetch(new URL(path, pageUrl), {
      redirect: 'manual',
      headers: { cookie: [...cookies].map((cookie) => cookie.join('=')).join('; ') },
      ...(form && {
        method: 'POST',
        body: new URLSearchParams({ ...form, _csrf: cookies.get('_csrf') ?? '' }),
      }),
    });
    const text = await response.text();
    if (response.status >= 400)
      throw new Error(`Gitea answers ${response.status} to ${path}: ${text.slice(0, 300)}`);
    for (const cookie of response.headers.getSetCookie()) {
      const [, name = '', value = ''] = /^([^=]*)=([^;]*)/.exec(cookie) ?? [];
      cookies.set(name, value);
    }
    return response.headers.get('location');
  };
  await visit(loginPath, { user_name: login, password });
  return visit;
}

/** Signs in to Gitea and answers its question. Returns the address to which Gitea sends the browser back. */
export async function authorizeInGitea(
  authorizationUrl: string,
  account: GiteaAccount,
  { isGranted = true } = {},
): Promise<URL> {
  const visit = await signInOnPage(authorizationUrl, '../../user/login', account);
  const fields = {
    ...Object.fromEntries(new URL(authorizationUrl).searchParams),
    granted: String(isGranted),
  };
  return new URL((await visit(authorizationUrl)) ?? (await visit('grant', fields)) ?? '');
}
