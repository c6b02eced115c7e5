/** The metrics of each replica over NATS, so that Prometheus needs only the gateway. */
import { lookup } from 'node:dns/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { type NatsConnection, type Subscription } from '@nats-io/transport-node';
import { type Log, type Registry } from '@whoosh/lifecycle/telemetry';
import * as z from 'zod';

const Name = z.string().regex(/^[\w-]{1,128}$/);

export const MetricsTarget = z.object({
  service: Name,
  replica: Name,
  /** The service that reads this replica over HTTP, because it has no connection to NATS. */
  via: Name.optional(),
});
export type MetricsTarget = z.infer<typeof MetricsTarget>;

/** A service without NATS. Its name has an address for each replica. */
export interface MetricsRelay {
  /** As `NAME:PORT`. */
  readonly address: string;
  readonly token?: string | undefined;
}

/** Stands for a relayed service whose name has no address. */
export const NO_REPLICA = 'none';

const TARGETS = '$SRV.TARGETS';
const METRICS = '$SRV.METRICS';
const LIST_WAIT_MS = 1_500;
/** Docker asks other name servers for a service without a container, and they may never answer. */
const LOOKUP_TIMEOUT_MS = 1_000;
const RELAY_TIMEOUT_MS = 5_000;
/** Prometheus waits 10 s. */
const READ_TIMEOUT_MS = 8_000;
const REPLIES_MAX = 1_000;

const MetricsReply = z.union([z.object({ text: z.string() }), z.object({ error: z.string() })]);

export interface ReplicaMetricsOptions extends MetricsTarget {
  readonly registry: Registry;
  readonly relay: MetricsRelay | undefined;
  readonly log: Log;
}

export function serveReplicaMetrics(
  connection: NatsConnection,
  { service, replica, registry, relay, log }: ReplicaMetricsOptions,
): Subscription[] {
  const serve = (subject: string, queue: string, answer: (body: string) => Promise<object>) =>
    connection.subscribe(subject, {
      queue,
      callback: (failure, message) => {
        if (failure !== null) return;
        answer(message.string())
          .catch((cause: unknown) => ({ error: String(cause) }))
          .then((body) => message.respond(JSON.stringify(body)))
          .catch((err: unknown) => log.warn({ err, subject }, 'request for metrics not answered'));
      },
    });
  return [
    serve(TARGETS, '', async () => [
      { service, replica },
      ...(relay ? await listRelayed(relay, service) : []),
    ]),
    serve(`${METRICS}.${service}.${replica}`, '', async () => ({ text: await registry.metrics() })),
    ...(relay ? [serve(`${METRICS}.${service}`, service, (other) => readRelayed(relay, other))] : []),
  ];
}

async function resolveRelayed({ address }: MetricsRelay) {
  const [service = '', port] = address.split(':');
  const found = await Promise.race([
    lookup(service, { all: true, family: 4 }).catch(() => []),
    wait(LOOKUP_TIMEOUT_MS, [], { ref: false }),
  ]);
  const urls = found.map(
    ({ address: ip }) => [ip.replaceAll('.', '-'), `http://${ip}:${port}/metrics`] as const,
  );
  return { service, urls: new Map(urls) };
}

async function listRelayed(relay: MetricsRelay, via: string): Promise<MetricsTarget[]> {
  const { service, urls } = await resolveRelayed(relay);
  return (urls.size === 0 ? [NO_REPLICA] : [...urls.keys()]).map((replica) => ({ service, replica, via }));
}

/** Returns the name of the relayed service when none of its replicas answers. */
export async function findSilentRelayed(relay: MetricsRelay): Promise<string | undefined> {
  const { service, urls } = await resolveRelayed(relay);
  const signal = AbortSignal.timeout(RELAY_TIMEOUT_MS);
  const answers = urls.values().map(async (url) => {
    await (await fetch(new URL('/health', url), { redirect: 'error', signal })).text();
  });
  return await Promise.any(answers).then(
    () => undefined,
    () => service,
  );
}

/** The request only chooses among the addresses of the configured name. */
async function readRelayed(relay: MetricsRelay, replica: string): Promise<z.infer<typeof MetricsReply>> {
  const { service, urls } = await resolveRelayed(relay);
  const url = urls.get(replica);
  if (url === undefined) return { error: `${service} has no such container` };
  const response = await fetch(url, {
    headers: relay.token === undefined ? {} : { authorization: `Bearer ${relay.token}` },
    redirect: 'error',
    signal: AbortSignal.timeout(RELAY_TIMEOUT_MS),
  });
  const text = await response.text();
  return response.ok ? { text } : { error: `${service} answers ${response.status}` };
}

/** Returns the replicas that answer now. Each replica of a relaying service names the same relayed ones. */
export async function listMetricsTargets(connection: NatsConnection): Promise<MetricsTarget[]> {
  const targets: MetricsTarget[] = [];
  const options = { strategy: 'count', maxWait: LIST_WAIT_MS, maxMessages: REPLIES_MAX } as const;
  for await (const reply of await connection.requestMany(TARGETS, '', options))
    targets.push(...(z.array(MetricsTarget).safeParse(reply.json()).data ?? []));
  return targets;
}

/** Returns the text for Prometheus. Throws when the replica does not answer. */
export async function readReplicaMetrics(
  connection: NatsConnection,
  { service, replica, via }: MetricsTarget,
): Promise<string> {
  const subject = via === undefined ? `${METRICS}.${service}.${replica}` : `${METRICS}.${via}`;
  const message = await connection.request(subject, replica, { timeout: READ_TIMEOUT_MS });
  const reply = MetricsReply.parse(message.json());
  if ('error' in reply) throw new Error(reply.error);
  return reply.text;
}
