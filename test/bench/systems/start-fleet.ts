import { constants, setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import { until } from '@whoosh/testkit';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { ServiceProcess } from '../backbeat/service-process.ts';

/** On a busy machine, the start of the agents takes minutes. */
const ONLINE_TIMEOUT_MS = 300_000;
const CALM = fileURLToPath(new URL('../../../services/agent-sim/workloads/calm.yaml', import.meta.url));

/** The default size of the streams is too small for the claims of a large fleet. */
export const FLEET_SETTINGS = { WHOOSH_NATS_STORAGE_MIB: '12544', BACKBEAT_TEMPO_BPM: '30' };

interface FleetOptions {
  /** Fewer agents suffice for a measurement that does not depend on them. */
  readonly onlineMin?: number;
  /** Low, because real agents run on other machines. While the cores are busy, the claims are then late. */
  readonly priority?: number;
}

/** Registers the agents by inserting their rows, and resolves when each has sent a claim that is saved. */
export async function startFleet(
  whoosh: RunningWhoosh,
  agents: number,
  { onlineMin = agents, priority = constants.priority.PRIORITY_LOW }: FleetOptions = {},
): Promise<ServiceProcess> {
  await whoosh.database.query(
    `insert into agents (id, agent_id, name, capabilities, source, status, created_at, updated_at, last_seen)
    select gen_random_uuid(), 'sim-' || lpad(n::text, greatest(4, length(n::text)), '0'), 'sim', '{testing}', 'registered', 'online', now(), now(), now()
    from generate_series(1, $1) as n on conflict do nothing`,
    [agents],
  );
  const fleet = await ServiceProcess.start({
    service: 'agent-sim',
    flags: {
      agents: String(agents),
      cluster: whoosh.cluster,
      nats: whoosh.run.file().nats,
      workload: CALM,
    },
    env: {
      LOG_LEVEL: 'warn',
      NATS_USER: 'agent-sim',
      NATS_PASSWORD: whoosh.run.file().nats_passwords['agent-sim'] ?? '',
    },
  });
  setPriority(fleet.pid, priority);
  const online = async () => {
    const { rows } = await whoosh.database.query<{ count: string }>(
      `select count(*) from agents where status = 'online' and last_claim is not null`,
    );
    return Number(rows[0]?.count) >= onlineMin;
  };
  await until(online, {
    timeoutMs: ONLINE_TIMEOUT_MS,
    everyMs: 500,
    describe: `${onlineMin} agents are online`,
  });
  return fleet;
}
