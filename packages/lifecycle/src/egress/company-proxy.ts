/** Connections through the proxy of a company, which `HTTPS_PROXY` names. */
import { once } from 'node:events';
import { type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { type Socket } from 'node:net';
import { type AddressPolicy, allowedTarget, ForbiddenAddressError } from '../allowed-addresses/index.ts';
import { CONNECT_MS_MAX } from './domain/connection-limits.ts';
import { formatTarget, type Target } from './domain/target.ts';
import { Refusal } from './refusal.ts';

/** Returns undefined for a host that needs no proxy. */
export type CompanyProxy = (host: string) => URL | undefined;

export function companyProxyOf(env: Readonly<Record<string, string | undefined>>): CompanyProxy {
  const address = env['https_proxy'] || env['HTTPS_PROXY'] || env['http_proxy'] || env['HTTP_PROXY'];
  const proxy = address ? URL.parse(address.includes('://') ? address : `http://${address}`) : null;
  const direct = (env['no_proxy'] || env['NO_PROXY'] || '')
    .split(/[\s,]+/)
    .map((host) => host.replace(/^\*?\./, ''));
  return (host) =>
    direct.some((each) => each === '*' || `.${host}`.endsWith(`.${each}`)) ? undefined : (proxy ?? undefined);
}

/** Behind such a proxy, a machine often cannot look up public names. Then the proxy alone decides where a name leads. */
export async function connectThrough(proxy: URL, target: Target, addresses: AddressPolicy): Promise<Socket> {
  const { host, lookup } = allowedTarget(target.host, addresses);
  const failure = await new Promise((resolve) => lookup(host, {}, resolve));
  if (failure instanceof ForbiddenAddressError) throw failure;
  const login = Buffer.from(decodeURIComponent(`${proxy.username}:${proxy.password}`)).toString('base64');
  const path = formatTarget(target);
  const request = (proxy.protocol === 'https:' ? requestHttps : requestHttp)(proxy.origin, {
    method: 'CONNECT',
    path,
    agent: false,
    timeout: CONNECT_MS_MAX,
    headers: { host: path, ...(proxy.username !== '' && { 'proxy-authorization': `Basic ${login}` }) },
  }).end();
  request.on('timeout', () =>
    request.destroy(new Refusal(504, 'failed', `The proxy ${proxy.host} did not answer`)),
  );
  const [{ statusCode }, socket, head] = (await once(request, 'connect')) as [
    IncomingMessage,
    Socket,
    Buffer,
  ];
  if (statusCode !== 200) {
    socket.destroy();
    throw new Refusal(502, 'failed', `The proxy ${proxy.host} has answered ${statusCode} for ${path}`);
  }
  socket.setTimeout(0).unshift(head);
  return socket;
}
