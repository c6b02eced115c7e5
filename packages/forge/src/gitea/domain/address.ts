/** The root address of a server, without a final slash. People also enter the address of its API. */
export function giteaAddress(baseUrl: string): string {
  return baseUrl.trim().replace(/(?:(?<![:/])\/+api\/+v1)?\/*$/i, '');
}

/** Encodes a name that may contain slashes, such as a branch, a file or `owner/repository`. */
export function encodePath(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}
