import http from 'node:http';

const LOOPBACK = ['localhost', '127.0.0.1', '::1'];

/**
 * Excludes this machine from an HTTP proxy that the environment names. A proxy cannot reach our own ports, and a proxy that becomes
 * unavailable must not make local agents and services look lost. Child processes inherit the variables.
 */
export function bypassProxyForLoopback(env: NodeJS.ProcessEnv = process.env): void {
  // The lower-case name has priority in Node.
  const configured = env['no_proxy'] ?? env['NO_PROXY'] ?? '';
  if (configured === '*') return;
  const hosts = configured.split(/[\s,]+/).filter((host) => host !== '');
  const all = [...new Set([...hosts, ...LOOPBACK])].join(',');
  env['no_proxy'] = all;
  env['NO_PROXY'] = all;
  // `fetch` reads the variables with each request, the agent of `node:http` only at the start of the process.
  const options = [...process.execArgv, env['NODE_OPTIONS'] ?? ''].join(' ');
  const usesProxy = env['NODE_USE_ENV_PROXY'] === '1' || options.includes('--use-env-proxy');
  if (usesProxy) http.setGlobalProxyFromEnv(env);
}
