/** Reads addresses as people type them. Each function throws an error that says what is wrong. */
import { repositoryName as readName } from '@whoosh/stdx/repository-name';

const WILDCARDS = new Set(['0.0.0.0', '[::]']);
const PORT_MAX = 65_535;

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '[::1]' || /^127(?:\.\d+){3}$/.test(host);
}

/** Returns the address without a final slash. Without a scheme, only this machine gets plain HTTP. */
export function webAddress(text: string): string {
  const typed = text.trim();
  const scheme = isLoopback(URL.parse(`http://${typed}`)?.hostname ?? '') ? 'http' : 'https';
  const url = URL.parse(typed.includes('://') ? typed : `${scheme}://${typed}`);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new Error('This is no web address. Use a form like https://host.example.com.');
  if (url.username !== '' || url.password !== '')
    throw new Error('Leave user and password out of the address.');
  return `${url.origin}${url.pathname.replace(/\/+$/, '')}${url.search}`;
}

export function publicAddress(text: string): string {
  const url = new URL(webAddress(text));
  if (WILDCARDS.has(url.hostname)) throw new Error('Use the name under which others reach this machine.');
  if (url.pathname !== '/' || url.search !== '')
    throw new Error('WHOOSH needs a host or a port of its own, so the address has no path.');
  return url.origin;
}

/** A port alone stays on this machine. `:8080` means all addresses, as for the gateway. */
export function listenAddress(text: string): { host: string; port: number } {
  const [, host = '127.0.0.1', digits] = /^(?:(\[[\da-f:]+\]|[\w.-]*):)?(\d{1,5})$/i.exec(text.trim()) ?? [];
  const port = Number(digits);
  if (!(port > 0 && port <= PORT_MAX)) throw new Error('Use a form like 0.0.0.0:8080 or 127.0.0.1:8080.');
  return { host: host || '0.0.0.0', port };
}

/** Where WHOOSH must listen for this public address. Undefined when a proxy must be in front: for TLS, or for port 80. */
export function listenFor(publicUrl: string): string | undefined {
  const { protocol, hostname, port } = new URL(publicUrl);
  if (protocol !== 'http:' || port === '') return undefined;
  return `${isLoopback(hostname) ? hostname.replace('localhost', '127.0.0.1') : '0.0.0.0'}:${port}`;
}

/** Accepts `owner/name`, and the address of a repository's page or of its clone. */
export function repositoryName(text: string): string {
  const name = readName(text);
  if (name === undefined) throw new Error('Use the form owner/name.');
  return name;
}
