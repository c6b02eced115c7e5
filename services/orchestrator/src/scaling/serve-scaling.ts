import { type AgentProfile } from '@whoosh/agent-profiles';
import { type Bus, type CallContext } from '@whoosh/bus';
import { CallError, principalName, type ReplyOf, scaling } from '@whoosh/contracts';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { idempotentCall } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { hasEnded, type ScalingInput, type ScalingOperation, waveSizes } from './domain/operation.ts';
import { readyAgents } from './domain/pool.ts';
import { type AgentRuntime } from '../runtime/agent-runtime.ts';
import { type DeploymentStore } from '../deployments/store.ts';
import { type ScalingStore } from './store.ts';
import { toText } from '../time/convert.ts';
import { scalingView } from './view.ts';
import { type HealthGates } from './health-gates.ts';
import { type Pool } from './pool.ts';
import { type ScalingOperations } from './scaling-operations.ts';

export interface ServeScalingOptions {
  readonly bus: Bus;
  readonly runtime: Pick<AgentRuntime, 'kind' | 'unavailable'>;
  /** The coding agent of pools. */
  readonly profile: AgentProfile | undefined;
  readonly writer: EntityWriter;
  readonly scaling: ScalingStore;
  readonly deployments: DeploymentStore;
  readonly operations: ScalingOperations;
  readonly gates: HealthGates;
  readonly pool: Pool;
  readonly poolSizes: ReadonlyMap<string, number>;
  readonly clock: Clock;
  readonly newId: () => string;
  /** An operation or its deployments have changed. */
  readonly onChanged: () => void;
}

const NO_PROFILE = 'No coding agent is configured. Set WHOOSH_AGENT, and start the orchestrator again.';
const SUMMARY_MS = 24 * 3_600_000;

/** Serves the scaling of agents that belong to no council or team. */
export function serveScaling(options: ServeScalingOptions): void {
  const { bus, runtime, profile, writer, operations, pool, clock, newId, onChanged } = options;

  bus.serve(scaling.scaleUp, async (request, ctx) => {
    const { role, agents, wave_size: size, canary } = request;
    const sizes = waveSizes(agents, { size, canary });
    if (sizes.length > scaling.WAVES_MAX) {
      throw new CallError(
        'invalid_argument',
        `${agents} agents in waves of ${size} are ${sizes.length} waves, more than ${scaling.WAVES_MAX}. Use a larger wave_size.`,
      );
    }
    if (profile === undefined) throw new CallError('failed_precondition', NO_PROFILE);
    const problem = await runtime.unavailable();
    if (problem !== undefined) throw new CallError('unavailable', `No agent can start now: ${problem}`);
    const requestedBy = principalName(ctx);
    const scalingRequest = {
      id: newId(),
      direction: 'up',
      role,
      agents,
      waveSizes: sizes,
      staggerBeats: request.stagger_beats,
      minHealthyBeats: request.min_healthy_beats,
      requestedBy,
    } as const;
    const actor = { by: requestedBy, causationId: ctx.requestId };
    const call = idempotentCall({ contract: scaling.scaleUp, request, ctx });
    const view = await writer.transaction(
      async (unit) => scalingView(await operations.create(unit, scalingRequest, actor)),
      {
        call,
      },
    );
    onChanged();
    return view;
  });

  bus.serve(scaling.scaleDown, async (request, ctx) => {
    const call = idempotentCall({ contract: scaling.scaleDown, request, ctx });
    const view = await writer.transaction(
      async (unit) => scalingView(await pool.scaleDown(unit, request, principalName(ctx))),
      { call },
    );
    onChanged();
    return view;
  });

  const change = async (
    id: string,
    ctx: CallContext,
    decide: (operation: ScalingOperation) => ScalingInput,
  ): Promise<scaling.ScalingOperationView> => {
    const actor = { by: principalName(ctx), causationId: ctx.requestId };
    const after = await writer.transaction((unit) => operations.change(unit, id, decide, actor));
    if (after === undefined) throw notFound(id);
    onChanged();
    return scalingView(after);
  };
  bus.serve(scaling.resumeScaling, ({ id }, ctx) =>
    change(id, ctx, (operation) => {
      if (hasEnded(operation))
        throw new CallError('failed_precondition', `The operation has ended: ${operation.reason}.`);
      return { type: 'resumed', at: clock.now(), by: principalName(ctx) };
    }),
  );
  bus.serve(scaling.cancelScaling, ({ id }, ctx) =>
    change(id, ctx, () => ({ type: 'cancelled', at: clock.now(), by: principalName(ctx) })),
  );

  serveReads(options);
}

function serveReads(options: ServeScalingOptions): void {
  const { bus, scaling: store, clock } = options;
  bus.serve(scaling.getScaling, async ({ id }) => {
    const operation = await store.find(id);
    if (operation === undefined) throw notFound(id);
    return scalingView(operation);
  });
  bus.serve(scaling.listScaling, async (filter) => {
    const { items, nextCursor } = await store.list(filter);
    return { items: items.map(scalingView), next_cursor: nextCursor };
  });
  bus.serve(scaling.scalingStatus, () => readStatus(options));
  bus.serve(scaling.scalingSummary, async () => {
    const since = clock.now() - SUMMARY_MS;
    const { waves, attempts, failed, seconds } = await store.summary(since);
    const count = (status: string) => waves.get(status) ?? 0;
    return {
      since: toText(since),
      waves: {
        started: [...waves.values()].reduce((sum, one) => sum + one, 0),
        passed: count('passed'),
        rolled_back: count('rolled_back'),
      },
      deployments: { attempts, failed_attempts: failed, average_seconds: seconds },
      error_rate: attempts === 0 ? 0 : Math.min(1, failed / attempts),
    };
  });
}

async function readStatus({
  runtime,
  scaling: store,
  deployments,
  gates,
  poolSizes,
}: ServeScalingOptions): Promise<ReplyOf<typeof scaling.scalingStatus>> {
  const [operations, agents, checked] = await Promise.all([
    store.unfinished(),
    deployments.poolAgents(),
    gates.check(),
  ]);
  const byRole = Map.groupBy(agents, ({ deployment }) => deployment.role);
  const roles = [...new Set([...poolSizes.keys(), ...byRole.keys()])].toSorted();
  return {
    runtime: runtime.kind,
    gates: checked,
    operations: operations.map(scalingView),
    roles: roles.map((role) => {
      const ofRole = byRole.get(role) ?? [];
      const healthy = ofRole.filter(({ deployment }) => deployment.status === 'healthy');
      return {
        role,
        agents: ofRole.length,
        healthy: healthy.length,
        idle: readyAgents(healthy).length,
        pool_size: poolSizes.get(role) ?? 0,
      };
    }),
  };
}

function notFound(id: string): CallError {
  return new CallError('not_found', `There is no scaling operation ${id}.`);
}
