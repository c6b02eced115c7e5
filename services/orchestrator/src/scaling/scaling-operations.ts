import { CallError } from '@whoosh/contracts';
import { type Actor, type UnitOfWork } from '@whoosh/outbox/entities';
import { type Clock } from '@whoosh/stdx';
import { type AgentEntity } from '../agents/entity.ts';
import {
  deploymentChange,
  type ScalingInput,
  type ScalingOperation,
  type ScalingRequest,
} from './domain/operation.ts';
import { waveDeployments, type WaveDeploymentsOptions } from './domain/wave-deployments.ts';
import { changeDeployment, type DeploymentEntity } from '../deployments/entity.ts';
import { type DeploymentStore } from '../deployments/store.ts';
import { type ScalingEntity } from './entity.ts';

export interface ScalingOperationsOptions extends WaveDeploymentsOptions {
  readonly types: AgentEntity & DeploymentEntity & ScalingEntity;
  readonly deployments: DeploymentStore;
  readonly clock: Clock;
}

/** Changes scaling operations together with the deployments of their waves, in one transaction. */
export class ScalingOperations {
  readonly #options: ScalingOperationsOptions;

  constructor(options: ScalingOperationsOptions) {
    this.#options = options;
  }

  /** Throws `conflict` when another operation of this role has not ended. */
  async create(unit: UnitOfWork, request: ScalingRequest, actor: Actor): Promise<ScalingOperation> {
    const { types, clock } = this.#options;
    const operation = await unit.create(
      types.scaling,
      { type: 'requested', at: clock.now(), order: request },
      actor,
    );
    if (operation === undefined) throw isScaling(request.role);
    return operation;
  }

  /** Gives the operation the input that `decide` returns. Returns it afterwards, or undefined when there is none. */
  async change(
    unit: UnitOfWork,
    id: string,
    decide: (operation: ScalingOperation) => ScalingInput | undefined,
    actor: Actor,
  ): Promise<ScalingOperation | undefined> {
    const { types, clock, deployments } = this.#options;
    let before: ScalingOperation | undefined;
    const noteBefore = (operation: ScalingOperation) => decide((before = operation));
    const after = await unit.change(types.scaling, id, noteBefore, actor);
    if (before === undefined || after === undefined) return undefined;
    const { started, rolledBack } = deploymentChange(before, after);
    const at = clock.now();
    if (started !== undefined) {
      const reason = `wave ${started.number} of ${after.waveSizes.length}`;
      for (const want of waveDeployments(after, started, this.#options))
        await unit.create(types.deployment, { type: 'wanted', at, reason, want }, actor);
    }
    if (rolledBack !== undefined) {
      const input = {
        type: 'unwanted',
        at,
        reason: after.reason.slice(0, REASON_CHARACTERS_MAX).toWellFormed(),
      } as const;
      for (const { id: deploymentId } of await deployments.ofWave(id, rolledBack.number, unit.trx))
        await changeDeployment(unit, types, { id: deploymentId, input, actor });
    }
    return after;
  }
}

const REASON_CHARACTERS_MAX = 500;

export function isScaling(role: string): CallError {
  return new CallError(
    'conflict',
    `Another scaling operation of the role ${role} has not ended. Wait for it or cancel it.`,
  );
}
