/**
 * The variables with which processes in an agent find the proxy for outgoing connections. They connect to the proxy itself and to
 * WHOOSH directly.
 *
 * @param direct addresses that need no proxy, such as `http://whoosh:8080`. One text can have several, separated by commas
 */
export function proxyEnvironment(proxy: string, direct: readonly string[]): Record<string, string> {
  const hosts = [proxy, ...direct]
    .flatMap((text) => text.split(','))
    .map((address) => new URL(address.trim()).hostname.replaceAll(/[[\]]/g, ''));
  const exceptions = [...new Set(['localhost', '127.0.0.1', '::1', ...hosts])].join(',');
  // Some clients read only the names in lower case, others only those in upper case.
  return Object.fromEntries(
    [
      ['http_proxy', proxy],
      ['https_proxy', proxy],
      ['no_proxy', exceptions],
    ].flatMap(([name = '', value = '']) => [
      [name, value],
      [name.toUpperCase(), value],
    ]),
  );
}
