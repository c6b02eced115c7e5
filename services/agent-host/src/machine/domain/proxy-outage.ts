/** These steps exist to download, and can fail without a word about it. */
const DOWNLOADING_STEPS = new Set(['tools', 'install', 'scripts of dependencies', 'setup']);
/** Examples: `proxyconnect tcp`, `ProxyError`, `getaddrinfo EAI_AGAIN` and `fetch failed`. */
const NO_CONNECTION =
  /proxy(?:connect|error)|(?:resolve|connect to|reach) (?:the )?proxy|tunnel(?:ing socket| error)|\b(?:EAI_AGAIN|ENOTFOUND|ECONNRESET)\b|fetch failed|name resolution|connection reset|(?:failed|unable) to (?:download|fetch)|could not (?:download|transfer|resolve)/i;

/** A test that fails for another reason keeps its result, because work with cached installs can go on without the proxy. */
export function mayNeedProxy(name: string, output: string, proxyHost: string): boolean {
  return (
    DOWNLOADING_STEPS.has(name) || NO_CONNECTION.test(output) || output.split(/[^\w.-]+/).includes(proxyHost)
  );
}

/**
 * Returns undefined when a replica of the proxy has run for the whole time of the command.
 *
 * @param uptimes in seconds, of the replicas that answer
 */
export function describeOutage(
  command: { readonly name: string; readonly seconds: number },
  address: string,
  uptimes: readonly number[],
): string | undefined {
  if (uptimes.some((uptime) => uptime >= command.seconds)) return undefined;
  const [state, advice] =
    uptimes.length === 0
      ? ['does not answer', 'An operator can start it: `whoosh doctor` says how. Then try again.']
      : ['was started again meanwhile', 'Try again.'];
  return `\`${command.name}\` has failed, and the proxy through which agents download (${address}) ${state}. This is an outage of WHOOSH, and says nothing about the repository. ${advice}`;
}
