import { type Bus } from '@whoosh/bus';
import { type Failure } from '@whoosh/contracts/failures';
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';

/** Asks a dependency something simple. Rejects, or takes longer than {@link PROBE_TIMEOUT_MS}, when it is unavailable. */
export type Probe = () => Promise<unknown>;
/** By the name of the dependency, as errors and health reports give it. */
export type Probes = Readonly<Record<string, Probe>>;

const PROBE_TIMEOUT_MS = 2_000;

/** `database` is asked `SELECT 1`. A service is asked `$SRV.PING.<service>`. The owner of another system gives its own probe. */
export function defaultProbe(dependency: string, { db, bus }: { db: Connection; bus: Bus }): Probe {
  if (dependency === 'database') return () => sql`select 1`.execute(db);
  if (dependency === 'nats') return () => bus.connection.flush();
  return () => bus.connection.request(`$SRV.PING.${dependency}`, '', { timeout: PROBE_TIMEOUT_MS });
}

/** Probes the dependency if necessary. A dependency that does not answer is unavailable. */
export async function probeFirst(failure: Failure, probeOf: (dependency: string) => Probe): Promise<Failure> {
  const { dependency, needsProbe = false } = failure;
  if (!needsProbe || dependency === undefined) return failure;
  return (await hasAnswer(probeOf(dependency))) ? failure : { class: 'dependency_unavailable', dependency };
}

async function hasAnswer(probe: Probe): Promise<boolean> {
  const { promise: late, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), PROBE_TIMEOUT_MS);
  const answer = probe().then(
    () => true,
    () => false,
  );
  const isAnswered = await Promise.race([answer, late]);
  clearTimeout(timer);
  return isAnswered;
}
