import * as z from 'zod';
import { type DockerClient } from '../docker/docker-client.ts';
import { type AgentTask, matchingNames } from './domain/found-agents.ts';

const Named = z.object({ ID: z.string(), Spec: z.object({ Name: z.string() }) });
const Node = z.object({ ID: z.string(), Description: z.object({ Hostname: z.string() }) });
const Task = z.object({
  ID: z.string(),
  CreatedAt: z.string(),
  ServiceID: z.string(),
  Slot: z.number().optional(),
  NodeID: z.string(),
  DesiredState: z.literal('running'),
  Status: z.object({ State: z.literal('running') }),
  NetworksAttachments: z.array(
    z.object({
      Network: z.object({ Spec: z.object({ Name: z.string() }) }),
      Addresses: z.array(z.string()).min(1),
    }),
  ),
});

/**
 * Reads the running tasks of a service. Its name can have the name of its stack before it. Returns nothing when there is no such service.
 *
 * @throws DockerError when no manager of a swarm answers
 */
export async function readAgentTasks(docker: DockerClient, serviceName: string): Promise<AgentTask[]> {
  const listed = await docker.request((engine) => engine.listServices());
  const services = new Map(
    listed.flatMap((one) => Named.safeParse(one).data ?? []).map(({ ID, Spec }) => [ID, Spec.Name]),
  );
  const names = matchingNames(services.values(), serviceName);
  const ids = [...services].filter(([, name]) => names.includes(name)).map(([id]) => id);
  // Without a service in the filter, Docker would list the tasks of all.
  if (ids.length === 0) return [];
  const [tasks, nodes] = await Promise.all([
    docker.request((engine) => engine.listTasks({ filters: { service: ids } })),
    docker.request((engine) => engine.listNodes()),
  ]);
  const hosts = new Map(
    nodes
      .flatMap((one) => Node.safeParse(one).data ?? [])
      .map(({ ID, Description }) => [ID, Description.Hostname]),
  );
  return tasks.flatMap((one) => {
    const task = Task.safeParse(one).data;
    if (task === undefined) return [];
    const { ID: id, ServiceID: serviceId, NodeID: nodeId, Slot: slot } = task;
    return {
      id,
      createdAt: Date.parse(task.CreatedAt),
      service: services.get(serviceId) ?? serviceId,
      slot,
      nodeId,
      node: hosts.get(nodeId) ?? nodeId,
      networks: task.NetworksAttachments.map(({ Network, Addresses: [address = ''] }) => ({
        name: Network.Spec.Name,
        address,
      })),
    };
  });
}
