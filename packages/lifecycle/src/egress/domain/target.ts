const PORT_MAX = 65_535;

/** Where a client of the proxy wants to connect. */
export interface Target {
  /** A host name in lower case without a dot at its end, or an IP address without brackets. */
  readonly host: string;
  readonly port: number;
}

const HOST_CHARACTERS_MAX = 253;
export const HTTP_PORT = 80;

/** ASCII letters, digits, `-` and `_`. International names arrive as `xn--…`. */
const NAME = /^[a-z0-9_-]{1,63}(?:\.[a-z0-9_-]{1,63})*$/;
const AUTHORITY = /^(?:\[(?<ipv6>[0-9a-f:.]+)\]|(?<name>[a-z0-9_.-]+)):(?<port>\d{1,5})$/i;

/** Reads the `host:port` of a CONNECT request. Returns undefined for anything else, such as a user name before the host. */
export function parseAuthority(text: string): Target | undefined {
  const { ipv6, name = '', port = '' } = AUTHORITY.exec(text)?.groups ?? {};
  const host = (ipv6 ?? name.replace(/\.$/, '')).toLowerCase();
  const isHost = ipv6 === undefined ? NAME.test(host) && host.length <= HOST_CHARACTERS_MAX : true;
  const number = Number(port);
  return isHost && number >= 1 && number <= PORT_MAX ? { host, port: number } : undefined;
}

export function hasPort(authority: string): boolean {
  return /:\d+$/.test(authority);
}

/** Reads the address of a request for plain HTTP, such as `http://deb.debian.org/debian/`. `path` has the query. */
export function parseHttpUrl(text: string): (Target & { readonly path: string }) | undefined {
  // `URL` would accept other forms too, such as a backslash in place of a slash.
  const { authority = '', path = '' } =
    /^http:\/\/(?<authority>[^/?#\\@]+)(?<path>[/?][^#\s]*)?$/i.exec(text)?.groups ?? {};
  const target = parseAuthority(hasPort(authority) ? authority : `${authority}:${HTTP_PORT}`);
  return target && { ...target, path: path.startsWith('/') ? path : `/${path}` };
}

/** As in a `Host` header: an IPv6 address has brackets, and a usual port is missing. */
export function formatTarget({ host, port }: Target, usualPorts: readonly number[] = []): string {
  const name = host.includes(':') ? `[${host}]` : host;
  return usualPorts.includes(port) ? name : `${name}:${port}`;
}
