/** Whether the browser has ended at another page. A query, an anchor or a final slash makes none, but a route after `#` does. */
export function isRedirected(wanted: string, address: string | undefined): boolean {
  return address !== undefined && routeOf(wanted) !== routeOf(address);
}

function routeOf(path: string): string {
  const url = URL.parse(path, 'http://application');
  if (url === null) return path;
  const [, inHash = ''] = /^#!?(\/[^?]*)/.exec(url.hash) ?? [];
  return [url.pathname, inHash].map((part) => part.replace(/\/$/, '')).join('#');
}
