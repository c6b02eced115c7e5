import { giteaAddress } from './address.ts';

export interface CloneAddresses {
  readonly fullName: string;
  readonly http: string;
  /** `git@host:owner/name.git`, or `ssh://git@host:2222/owner/name.git`. Can be empty. */
  readonly ssh: string;
}

/** What people write before `owner/name.git` to name a repository of this server. The public HTTP address comes first. */
export function serverUrls({ fullName, http, ssh }: CloneAddresses, baseUrl: string): string[] {
  const suffix = `${fullName}.git`;
  const root = (address: string): string | undefined =>
    address.endsWith(suffix) ? address.slice(0, -suffix.length) : undefined;
  const own = `${giteaAddress(baseUrl)}/`;
  const first = root(http) ?? own;
  const { host, hostname, pathname, port } = new URL(first);
  const schemes = port === '' ? [`https://${host}${pathname}`, `http://${host}${pathname}`] : [];
  const sshRoot = root(ssh);
  const login = /^(?:ssh:\/\/)?([^/]*?)(?::\d*)?\/?$/.exec(sshRoot ?? '')?.[1] ?? '';
  const logins = [login, `git@${hostname}`].filter((each) => each !== '');
  const sshForms = logins.flatMap((each) => [`${each}:`, `ssh://${each}/`, `ssh://${each}:22/`]);
  return [...new Set([first, own, ...schemes, ...(sshRoot === undefined ? [] : [sshRoot]), ...sshForms])];
}

const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/;

/**
 * Moves a link to the origin of ROOT_URL. Gitea has already put the path of ROOT_URL into it.
 * A server without this setting names localhost, which is better only than the bare name of a container.
 */
export function publicLink(link: string, root: string): string {
  const [from, to] = [URL.parse(link), new URL(root)];
  if (from === null || from.origin === to.origin) return link;
  const isUnset = to.hostname === 'localhost' && /[.:]/.test(from.hostname) && !LOOPBACK.test(from.hostname);
  return isUnset ? link : to.origin + from.pathname + from.search + from.hash;
}
