/** Keeps an outage of the proxy for outgoing connections from becoming a result of the repository. */
import { lookup } from 'node:dns/promises';
import { Outage } from '@whoosh/workspace';
import { type Isolation } from '@whoosh/workspace/isolation';
import * as z from 'zod';
import { describeOutage, mayNeedProxy } from './domain/proxy-outage.ts';

const TIMEOUT_MS = 5_000;
const Answer = z.object({ uptime_seconds: z.number() });

/** @param proxy the address that the orchestrator gives to a container */
export function watchProxy(proxy: string): NonNullable<Isolation['ruleOutOutage']> {
  const url = new URL(proxy);
  return async ({ name, output, startedMs }) => {
    if (!mayNeedProxy(name, output, url.hostname)) return;
    const seconds = (performance.now() - startedMs) / 1_000;
    let uptimes = await readUptimes(url);
    // A busy machine can lose one answer.
    if (uptimes.length === 0) uptimes = await readUptimes(url);
    const outage = describeOutage({ name, seconds }, url.host, uptimes);
    if (outage !== undefined) throw new Outage(outage);
  };
}

/** Returns the seconds for which each answering replica has run. Another proxy, or that of an earlier release, does not tell them. */
async function readUptimes({ hostname, port }: URL): Promise<number[]> {
  const replicas = await lookup(hostname.replaceAll(/[[\]]/g, ''), { all: true }).catch(() => []);
  const answers = await Promise.allSettled(
    replicas.map(async ({ address, family }) => {
      const host = family === 6 ? `[${address}]` : address;
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      const response = await fetch(`http://${host}:${port}/refused?within=0`, { signal, redirect: 'manual' });
      return Answer.safeParse(await response.json().catch(() => undefined)).data?.uptime_seconds ?? Infinity;
    }),
  );
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
}
