/** Reads the objects of the Docker API. Objects without our labels are not ours. */
import * as z from 'zod';
import { type SwarmNode } from './domain/placement.ts';
import { type SwarmService, type SwarmTask } from './domain/swarm-agents.ts';

/** The name of the service. Tasks have no other trace of it once it is removed. */
export const SERVICE_LABEL = 'whoosh.service';

const Labels = z
  .object({
    [SERVICE_LABEL]: z.string(),
    'whoosh.deployment': z.string(),
    'whoosh.generation': z.coerce.number().int().positive(),
  })
  .transform((labels) => ({
    name: labels[SERVICE_LABEL],
    deploymentId: labels['whoosh.deployment'],
    generation: labels['whoosh.generation'],
  }));
const Time = z.string().transform((text) => Date.parse(text));

const Service = z.object({ ID: z.string(), CreatedAt: Time, Spec: z.object({ Labels }) });
const Task = z.object({
  ServiceID: z.string(),
  CreatedAt: Time,
  NodeID: z.string().optional(),
  DesiredState: z.string(),
  Status: z.object({
    State: z.string(),
    Err: z.string().optional(),
    ContainerStatus: z.object({ ExitCode: z.number().optional() }).optional(),
  }),
  Spec: z.object({ ContainerSpec: z.object({ Labels, Image: z.string().optional() }) }),
});

/** Undefined when the service is not an agent. */
export function toService(value: unknown): SwarmService | undefined {
  const service = Service.safeParse(value).data;
  return service && { id: service.ID, createdAt: service.CreatedAt, ...service.Spec.Labels };
}

/** Undefined when the task is not an agent. */
export function toTask(value: unknown): SwarmTask | undefined {
  const task = Task.safeParse(value).data;
  if (task === undefined) return undefined;
  const { name: serviceName, ...attempt } = task.Spec.ContainerSpec.Labels;
  return {
    serviceId: task.ServiceID,
    serviceName,
    ...attempt,
    state: task.Status.State,
    desiredState: task.DesiredState,
    error: task.Status.Err,
    exitCode: task.Status.ContainerStatus?.ExitCode,
    createdAt: task.CreatedAt,
    nodeId: task.NodeID,
    image: task.Spec.ContainerSpec.Image,
  };
}

const Node = z
  .object({
    ID: z.string(),
    Spec: z.object({ Role: z.string(), Availability: z.string() }),
    Status: z.object({ State: z.string() }),
  })
  .transform(({ ID: id, Spec: { Role: role, Availability: availability }, Status: { State: state } }) => ({
    id,
    role,
    availability,
    state,
  }));

export function toNode(value: unknown): SwarmNode | undefined {
  return Node.safeParse(value).data;
}
