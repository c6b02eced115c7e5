import { Agent as HttpAgent, type ProxyEnv } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { type OutgoingRequest } from './send-request.ts';

/** An address that drops packets would keep the call for minutes. */
const CONNECT_MS_MAX = 10_000;
const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/;

/** As curl does, also without `NODE_USE_ENV_PROXY`. A proxy cannot reach this machine's own servers. */
export function proxyOf(proxy: string | undefined, { hostname }: URL): ProxyEnv | undefined {
  if (proxy !== undefined) return { HTTP_PROXY: proxy, HTTPS_PROXY: proxy };
  return LOOPBACK.test(hostname) ? undefined : proxyOfEnvironment();
}

export function proxyOfEnvironment(): ProxyEnv {
  const read = (name: string) => process.env[name.toLowerCase()] || process.env[name] || undefined;
  const address = (name: string) => read(name)?.replace(/^(?!\w+:\/\/)/, 'http://');
  return {
    HTTP_PROXY: address('HTTP_PROXY'),
    HTTPS_PROXY: address('HTTPS_PROXY'),
    NO_PROXY: read('NO_PROXY'),
  };
}

export function connectionOptions(
  url: URL,
  proxyEnv: ProxyEnv | undefined,
): Pick<OutgoingRequest, 'agent' | 'connectMsMax'> {
  const agent = url.protocol === 'https:' ? new HttpsAgent({ proxyEnv }) : new HttpAgent({ proxyEnv });
  return { agent, connectMsMax: CONNECT_MS_MAX };
}
