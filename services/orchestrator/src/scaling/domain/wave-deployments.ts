import { type AgentProfile, profileAgentId } from '@whoosh/agent-profiles';
import { type Deployment, type Want } from '../../deployments/domain/deployment.ts';
import { agentIdOf } from '../../seats/domain/seats.ts';
import { type ScalingOperation, type Wave } from './operation.ts';

export interface WaveDeploymentsOptions {
  readonly newId: () => string;
  readonly runtime: Deployment['runtime'];
  readonly image: string;
  /** The coding agent of pools. Undefined: none is configured, and the deployments wait for one. */
  readonly profile: Pick<AgentProfile, 'id' | 'capabilities'> | undefined;
}

/** One deployment per agent of the wave. Their slots continue those of the earlier waves. */
export function waveDeployments(
  { id, role, waveSizes }: ScalingOperation,
  { number, agents }: Pick<Wave, 'number' | 'agents'>,
  { newId, runtime, image, profile }: WaveDeploymentsOptions,
): Want[] {
  const before = waveSizes.slice(0, number - 1).reduce((sum, size) => sum + size, 0);
  return Array.from({ length: agents }, (_, index) => {
    const slot = before + index + 1;
    const agentId = agentIdOf(role, slot, id);
    return {
      id: newId(),
      ownerKind: 'pool',
      ownerId: id,
      taskId: null,
      project: null,
      role,
      slot,
      wave: number,
      agentId,
      profileAgentId: profile ? profileAgentId(profile) : null,
      runtime,
      image,
      environment: {
        CHORUS_AGENT_NAME: role,
        CHORUS_AGENT_ID: agentId,
        CHORUS_CAPABILITIES: profile?.capabilities.join(',') ?? '',
      },
    };
  });
}
