import { agents, type CloudEvent, type deployments } from '@whoosh/contracts';
import { inboxEvent, type InboxHandler, type InboxMessage } from '@whoosh/outbox';
import { type Council } from '../domain/council.ts';
import { type CouncilInput } from '../domain/input.ts';
import { type Parts } from '../parts.ts';
import * as queries from '../store/queries.ts';

/** Deployments that will have, or have, a working agent. */
const STARTING = new Set<string>(['wanted', 'creating', 'running', 'healthy']);

/** Reserves seats for deployed agents, and records which holders of seats are offline, back, or wait for a slot. */
export function onAgent(deps: Parts): InboxHandler {
  return async (message) => {
    const event = inboxEvent(message);
    if (event.type.startsWith('whoosh.deployment.')) {
      await onDeployment(deps, message, (event as CloudEvent<deployments.DeploymentView>).data);
    } else if (event.type === agents.agentOffline.type || event.type === agents.agentOnline.type) {
      const { agent_id: agentId, deployment_id: deploymentId } = (event as CloudEvent<agents.AgentView>).data;
      const isOnline = event.type === agents.agentOnline.type;
      await applyAll(deps, message, await presenceInputs(deps, { agentId, deploymentId, isOnline }));
    }
  };
}

async function onDeployment(
  deps: Parts,
  message: InboxMessage,
  deployment: deployments.DeploymentView,
): Promise<void> {
  const { owner_kind: ownerKind, owner_id: councilId, desired, status, role, id: deploymentId } = deployment;
  if (ownerKind !== 'council' || desired !== 'present') return;
  const inputs: CouncilChange[] = [];
  if (STARTING.has(status)) {
    const at = deps.clock.now();
    const until = Date.parse(deployment.healthy_deadline_at ?? '') || at + deps.settings.seatReservationMs;
    inputs.push({ councilId, input: { kind: 'reserve', at, by: 'orchestrator', role, deploymentId, until } });
  }
  // A deployment returns to `wanted` when an outage has stopped its agent.
  if (status === 'failed' || status === 'wanted' || status === 'healthy') {
    const presence = { agentId: deployment.agent_id, deploymentId, isOnline: status === 'healthy' };
    inputs.push(...(await presenceInputs(deps, presence)));
  }
  const { agent_id: agentId, turn } = deployment;
  const queue = {
    kind: 'queue',
    at: deps.clock.now(),
    by: 'orchestrator',
    agentId,
    isQueued: turn === 'queued',
  } as const;
  await applyAll(deps, message, [...inputs, { councilId, input: queue }]);
}

interface CouncilChange {
  readonly councilId: string;
  readonly input: CouncilInput;
}

interface Presence {
  readonly agentId: string;
  readonly deploymentId: string | null;
  readonly isOnline: boolean;
}

/** One input for each council in which the agent holds a seat. */
async function presenceInputs(
  { db, clock }: Parts,
  { agentId, deploymentId, isOnline }: Presence,
): Promise<CouncilChange[]> {
  const source = { at: clock.now(), by: 'orchestrator', agentId } as const;
  const input = isOnline
    ? ({ kind: 'agent_back', ...source } as const)
    : ({ kind: 'agent_lost', ...source, deploymentId } as const);
  return (await queries.heldBy(db, agentId)).map((councilId) => ({ councilId, input }));
}

/** A council that does not exist in this database changes nothing. */
async function applyAll(
  { writer, councilType }: Parts,
  message: InboxMessage,
  changes: readonly CouncilChange[],
): Promise<void> {
  if (changes.length === 0) return;
  // Every transaction locks councils in the order of their ids. Otherwise two of them could wait for each other.
  const sorted = changes.toSorted((a, b) => (a.councilId < b.councilId ? -1 : 1));
  await writer.transaction(
    async (unit) => {
      let last: Council | undefined;
      for (const { councilId, input } of sorted) {
        const actor = { by: input.by, causationId: message.eventId };
        last =
          last?.id === councilId
            ? await unit.apply(councilType, last, input, actor)
            : await unit.change(councilType, councilId, () => input, actor);
      }
    },
    { message },
  );
}
