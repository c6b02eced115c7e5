import { setTimeout as wait } from 'node:timers/promises';
import { type CallContext } from '@whoosh/bus';
import { type agents, CallError, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { isUnderWay } from '../deployments/domain/deployment.ts';
import { changeDeployment } from '../deployments/entity.ts';
import { type OwnersOptions } from './on-owner.ts';

/** The reply waits a moment for the decision of the reconciler, so that a turn with a free slot needs no second request. */
const DECISION_POLL_MS = 25;
const DECISION_POLLS_MAX = 20;

/** Stores whether a member of a council wants a slot. Only the reconciler grants one, so replicas cannot exceed the limit together. */
export function requestSlot({
  deployments,
  writer,
  types,
  clock,
  onChanged,
}: Pick<OwnersOptions, 'deployments' | 'writer' | 'types' | 'clock' | 'onChanged'>) {
  return async (
    { agent_id: agentId, wanted }: RequestOf<typeof agents.requestSlot>,
    { principal }: CallContext,
  ): Promise<ReplyOf<typeof agents.requestSlot>> => {
    const id = principal?.id === agentId ? principal.deployment_id : undefined;
    let member = id === undefined ? undefined : await deployments.find(id);
    if (id === undefined || member?.ownerKind !== 'council') {
      throw new CallError(
        'permission_denied',
        'Only a member of a council that WHOOSH has started asks for its own slot.',
      );
    }
    const { generation } = member;
    if (generation !== principal?.generation) {
      throw new CallError('permission_denied', 'Another agent has replaced this one.');
    }
    if (wanted !== (member.turn !== undefined)) {
      const input = {
        type: wanted ? 'slot_requested' : 'slot_released',
        at: clock.now(),
        generation,
      } as const;
      member = await writer.transaction((unit) =>
        changeDeployment(unit, types, { id, input, actor: { by: agentId } }),
      );
      onChanged();
    }
    for (let polls = 0; member?.turn === 'requested' && polls < DECISION_POLLS_MAX; polls += 1) {
      await wait(DECISION_POLL_MS);
      member = await deployments.find(id);
    }
    return { granted: member?.turn === 'working' && member.generation === generation && isUnderWay(member) };
  };
}
