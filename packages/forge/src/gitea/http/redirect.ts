/**
 * The API path to which Gitea redirects, for example after a repository was renamed. Only the same server counts, because the request
 * carries the token. Otherwise the reason names the address that the configuration should have.
 */
export function redirectedPath(
  baseUrl: string,
  path: string,
  location: string,
): { path: string } | { reason: string } {
  const base = new URL(baseUrl);
  const prefix = `${base.pathname.replace(/\/+$/, '')}/api/v1`;
  const target = new URL(location, base);
  if (target.host === base.host && target.protocol === base.protocol && target.pathname.startsWith(prefix)) {
    const query = target.search === '' ? (path.split('?')[1] ?? '') : target.search.slice(1);
    return { path: `${target.pathname.slice(prefix.length)}${query === '' ? '' : `?${query}`}` };
  }
  const api = target.pathname.indexOf('/api/v1');
  const address = `${target.origin}${api < 0 ? '' : target.pathname.slice(0, api)}`;
  return {
    reason: `it redirects to ${address}. If that is your Gitea server, set WHOOSH_GITEA_BASE_URL to this address.`,
  };
}
