import { type Bus } from '@whoosh/bus';
import { AGENT_CONNECTIONS } from '@whoosh/contracts';
import { type Log } from '@whoosh/lifecycle/telemetry';
import * as z from 'zod';
import { pause } from '@whoosh/lifecycle';
import { type WantedAgents } from './wanted-agents.ts';

/** An agent has this time to send its last StatusClaim, from the first pass that finds its deployment ended. */
const INTERVAL_MS = 10_000;
/** The connections that a server lists in one answer. */
const PAGE_SIZE = 1_024;
const PAGES_MAX = 100;
const ANSWERS = { strategy: 'stall', stall: 300, maxWait: 2_000 } as const;
const CLOSE_TIMEOUT_MS = 2_000;

/** What one server answers about its connections. */
const ConnectionList = z.object({
  server: z.object({ id: z.string() }),
  data: z.object({
    connections: z.array(z.object({ cid: z.int(), authorized_user: z.string().optional() })).default([]),
  }),
});

interface Connection {
  readonly serverId: string;
  readonly cid: number;
  readonly agentId: string;
}

export interface AgentConnectionOptions {
  readonly bus: Pick<Bus, 'connection'>;
  readonly agents: Pick<WantedAgents, 'ended'>;
  readonly log: Log;
}

/**
 * Closes the connections of agents whose deployment has ended. Usually the agent has stopped by itself. Each pass asks NATS and the
 * database again, and every replica may run it.
 */
export async function closeEndedAgents(options: AgentConnectionOptions, signal: AbortSignal): Promise<void> {
  let endedBefore: ReadonlySet<string> = new Set();
  while (!signal.aborted) {
    endedBefore = await closeOnce(options, endedBefore);
    await pause(INTERVAL_MS, signal);
  }
}

/** Closes the connections of agents that had ended in the previous pass too. Returns all agents that have ended and are connected. */
export async function closeOnce(
  { bus, agents, log }: AgentConnectionOptions,
  endedBefore: ReadonlySet<string>,
): Promise<ReadonlySet<string>> {
  const connections = await listConnections(bus);
  const ended = await agents.ended([...new Set(connections.map(({ agentId }) => agentId))]);
  for (const { serverId, cid, agentId } of connections) {
    if (!ended.has(agentId) || !endedBefore.has(agentId)) continue;
    const request = JSON.stringify({ cid });
    await bus.connection.request(AGENT_CONNECTIONS.closeAt(serverId), request, { timeout: CLOSE_TIMEOUT_MS });
    log.info({ agent: agentId }, 'connection to NATS closed, because the deployment has ended');
  }
  return ended;
}

async function listConnections({ connection }: Pick<Bus, 'connection'>): Promise<Connection[]> {
  const found: Connection[] = [];
  for (let page = 0, isMore = true; isMore && page < PAGES_MAX; page += 1) {
    isMore = false;
    const question = { acc: 'AGENTS', auth: true, limit: PAGE_SIZE, offset: page * PAGE_SIZE };
    const answers = await connection.requestMany(AGENT_CONNECTIONS.list, JSON.stringify(question), ANSWERS);
    for await (const answer of answers) {
      const { server, data } = ConnectionList.parse(answer.json());
      if (data.connections.length === PAGE_SIZE) isMore = true;
      found.push(
        ...data.connections.map(({ cid, authorized_user: agentId = '' }) => ({
          serverId: server.id,
          cid,
          agentId,
        })),
      );
    }
  }
  return found;
}
