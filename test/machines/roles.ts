/** Which machine leads what, and how to change that. */
import { lockKey } from '@whoosh/db';
import { until } from '@whoosh/testkit';
import { type StackClients } from '../swarm/stack-clients.ts';
import { type SwarmMachine } from './swarm.ts';

const MOVE_TIMEOUT_MS = 240_000;
/** Within this time, another container has taken over, and the old one can do so again. */
const MOVE_EVERY_MS = 10_000;

type Machines = readonly SwarmMachine[];
type Holder = () => Promise<SwarmMachine | undefined>;

export async function swarmLeader(machines: Machines): Promise<SwarmMachine | undefined> {
  const nodes = await machines[0]?.docker('node', 'ls', '--format', '{{.Hostname}} {{.ManagerStatus}}');
  return machines.find(({ name }) => nodes?.includes(`${name} Leader`));
}

export async function pulseLeader({ rest }: StackClients, machines: Machines): ReturnType<Holder> {
  const { leader } = await rest.get<{ leader: string | null }>('/api/v1/backbeat/status');
  return machines.find(({ name }) => leader === `pulse-${name}`);
}

/** The machine of the orchestrator that starts and stops agents. */
export async function orchestratorLeader({ database }: StackClients, machines: Machines): ReturnType<Holder> {
  const { rows } = await database.query<{ address: string }>(
    `select host(client_addr) as address from pg_stat_activity join pg_locks using (pid)
     where locktype = 'advisory' and granted and (classid::bigint << 32 | objid::bigint) = $1`,
    [lockKey('orchestrator reconciler')],
  );
  return machines.find(({ address }) => address === rows[0]?.address);
}

/** Kills the containers of the service that lead elsewhere, until the one on this machine does. */
export async function moveTo(machine: SwarmMachine, service: string, holder: Holder): Promise<void> {
  const isThere = async () => {
    const current = await holder();
    if (current === machine) return true;
    const ofService = ['--filter', `label=com.docker.swarm.service.name=${service}`];
    const containers = await current?.docker('ps', '--quiet', ...ofService);
    if (containers) await current?.docker('kill', ...containers.split('\n'));
    return false;
  };
  await until(isThere, {
    timeoutMs: MOVE_TIMEOUT_MS,
    everyMs: MOVE_EVERY_MS,
    describe: `${service} leads on ${machine.name}`,
  });
}
