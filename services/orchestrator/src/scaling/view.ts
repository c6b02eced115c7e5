import { type scaling } from '@whoosh/contracts';
import { type ScalingOperation } from './domain/operation.ts';
import { toText } from '../time/convert.ts';

export function scalingView(operation: ScalingOperation): scaling.ScalingOperationView {
  return {
    id: operation.id,
    direction: operation.direction,
    role: operation.role,
    agents: operation.agents,
    wave_sizes: [...operation.waveSizes],
    status: operation.status,
    reason: operation.reason,
    requested_by: operation.requestedBy,
    waves: operation.waves.map((wave) => ({
      number: wave.number,
      agents: wave.agents,
      status: wave.status,
      gates: [...wave.gates],
      started_at: toText(wave.startedAt),
      ended_at: toText(wave.endedAt),
    })),
    revision: operation.revision,
    created_at: toText(operation.createdAt),
    updated_at: toText(operation.updatedAt),
  };
}
