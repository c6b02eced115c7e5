import { type AgentProfile, profileAgentId } from '@whoosh/agent-profiles';
import { type deployments, type environments, type RequestOf } from '@whoosh/contracts';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { assert, type Clock } from '@whoosh/stdx';
import { type AgentEntity } from '../agents/entity.ts';
import { type Deployment, type Want } from '../deployments/domain/deployment.ts';
import { changeDeployment, type DeploymentEntity } from '../deployments/entity.ts';
import { type DeploymentStore } from '../deployments/store.ts';
import { deploymentView } from '../deployments/view.ts';
import { agentIdOf } from '../seats/domain/seats.ts';
import { BACKGROUND_ROLE } from '../runtime/domain/background.ts';

export interface RunsOptions {
  readonly writer: EntityWriter;
  readonly types: AgentEntity & DeploymentEntity;
  readonly deployments: DeploymentStore;
  readonly profiles: () => readonly AgentProfile[];
  readonly clock: Clock;
  readonly newId: () => string;
  readonly runtime: Deployment['runtime'];
  readonly image: string;
  readonly onChanged: () => void;
}

type Request = RequestOf<typeof environments.deployRun>;

/**
 * Keeps one deployment for a run without a coding agent. The monitor repeats this call until the run has ended. A run that ends before its
 * start gets a deployment too, so that a late call of another replica starts nothing.
 */
export function deployRun(options: RunsOptions) {
  const { writer, types, deployments, clock } = options;
  return async (request: Request): Promise<deployments.DeploymentView> => {
    const owner = { ownerKind: 'run', ownerId: request.run_id } as const;
    const [known] = await deployments.seatsOf(owner);
    const stored = known && (await deployments.find(known.id));
    if (stored !== undefined && request.is_wanted) return deploymentView(stored);
    // A monitor of an earlier release knows no background runs, and must still end the same deployment.
    const role = stored?.role ?? (request.is_background ? BACKGROUND_ROLE : request.kind);
    const want = await wantOf(options, request, role);
    const [at, actor] = [clock.now(), { by: `run ${request.run_id}` }];
    const deployment = await writer.transaction(async (unit) => {
      const reason = `a run of the kind ${request.kind} is open`;
      await unit.create(types.deployment, { type: 'wanted', at, reason, want }, actor);
      const [seat] = await deployments.seatsOf(owner, unit.trx);
      assert(seat, 'created now or before');
      if (request.is_wanted) return await deployments.lock(unit.trx, seat.id);
      const input = { type: 'unwanted', at, reason: 'its run has ended' } as const;
      return await changeDeployment(unit, types, { id: seat.id, input, actor });
    });
    assert(deployment, 'read in the same transaction');
    options.onChanged();
    return deploymentView(deployment);
  };
}

async function wantOf(options: RunsOptions, request: Request, role: string): Promise<Want> {
  const { run_id: id, kind, project, like } = request;
  const requester = like === undefined ? undefined : await options.deployments.find(like);
  const configured = options.profiles().map(profileAgentId);
  const wished = requester?.profileAgentId ?? request.profile_agent_id;
  const agentId = agentIdOf(kind, 0, id);
  return {
    id: options.newId(),
    ownerKind: 'run',
    ownerId: id,
    taskId: null,
    project,
    role,
    slot: 0,
    wave: null,
    agentId,
    // The profile gives the run the image and the variables of a task.
    profileAgentId: configured.find((one) => one === wished) ?? configured[0] ?? null,
    runtime: options.runtime,
    image: options.image,
    environment: { CHORUS_AGENT_NAME: kind, CHORUS_AGENT_ID: agentId, WHOOSH_AGENT_RUN_ID: id },
  };
}
