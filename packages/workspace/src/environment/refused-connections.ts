import { lookup } from 'node:dns/promises';
import * as z from 'zod';

const TIMEOUT_MS = 2_000;
export const REASONS_MAX = 5;
const Answer = z.object({ refused: z.array(z.object({ reason: z.string() })) });

/**
 * Why programs of this container or sandbox got no connection to the internet since then: the proxy for outgoing connections remembers it. Empty
 * without such a proxy.
 *
 * @param sinceMs on the clock of `performance.now()`
 */
export async function refusedConnections(
  sinceMs: number,
  proxy: string | undefined = process.env['HTTPS_PROXY'],
): Promise<readonly string[]> {
  if (proxy === undefined || proxy === '') return [];
  const seconds = Math.ceil((performance.now() - sinceMs) / 1_000);
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const { protocol, hostname, port } = new URL(proxy);
  // Each replica of the proxy remembers its own connections only.
  const replicas = await lookup(hostname, { all: true }).catch(() => []);
  const answers = await Promise.allSettled(
    replicas.map(async ({ address, family }) => {
      const host = family === 6 ? `[${address}]` : address;
      const response = await fetch(`${protocol}//${host}:${port}/refused?within=${seconds}`, { signal });
      return Answer.parse(await response.json()).refused;
    }),
  );
  // Another proxy does not know this question. The output of the command is still there.
  const refused = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
  return [...new Set(refused.map(({ reason }) => reason))].slice(-REASONS_MAX);
}
