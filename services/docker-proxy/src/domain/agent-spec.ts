/**
 * Which services and secrets the orchestrator may create. The schema lists what an agent needs, and rejects every other key: Docker has
 * many ways to get root on a node, such as bind mounts, options of volume drivers, devices and most capabilities.
 */
import * as z from 'zod';

const MANAGED_LABEL = 'whoosh.managed';
const DOCKER_SOCKET = '/var/run/docker.sock';
const REPLICAS_MAX = 100;
const TEXTS_MAX = 1_000;

export interface AgentRights {
  /** Whether agents may get the Docker socket. */
  readonly allowsSocket: boolean;
  /** With these, a host runs its sandboxes as other users. None of them reaches beyond the container. */
  readonly capabilities: readonly string[];
  /** The only volume with a name. Without options, it is an ordinary folder of Docker. */
  readonly cache: { readonly volume: string; readonly folder: string };
}

const Labels = z.record(z.string(), z.string());
const ManagedLabels = Labels.refine(
  (labels) => labels[MANAGED_LABEL] === 'true',
  `the label ${MANAGED_LABEL} must be "true"`,
);
const Count = z.number().min(0);

/** A volume without name and options: Docker creates it empty, and deletes it with the container. */
const AnonymousVolume = z.strictObject({
  Type: z.literal('volume'),
  Target: z.string(),
  Source: z.literal('').optional(),
});
const Tmpfs = z.strictObject({
  Type: z.literal('tmpfs'),
  Target: z.string(),
  Source: z.literal('').optional(),
  TmpfsOptions: z.strictObject({ SizeBytes: Count.optional(), Mode: Count.optional() }).optional(),
});
const Socket = z.strictObject({
  Type: z.literal('bind'),
  Target: z.literal(DOCKER_SOCKET),
  Source: z.literal(DOCKER_SOCKET),
});

const Secret = z.strictObject({
  SecretID: z.string().min(1),
  SecretName: z.string(),
  File: z.strictObject({
    Name: z.string().regex(/^[\w-]+$/, 'must be the name of a file'),
    UID: z.string(),
    GID: z.string(),
    Mode: Count,
  }),
});

/** An agent must get no answer about names on the internet: it could send data out with its questions. */
const NoForeignNames = z.strictObject({
  Nameservers: z.tuple([z.literal('127.0.0.1')]),
  Options: z.array(z.string()).max(TEXTS_MAX).optional(),
});

const mount = ({ allowsSocket, cache }: AgentRights) =>
  z.union([
    z.strictObject({
      Type: z.literal('volume'),
      Target: z.literal(cache.folder),
      Source: z.literal(cache.volume),
    }),
    z.discriminatedUnion('Type', [AnonymousVolume, Tmpfs, ...(allowsSocket ? [Socket] : [])]),
  ]);

const containerSpec = (rights: AgentRights) =>
  z.strictObject({
    Image: z.string().min(1),
    // With these two, an image that a repository names starts as the agent image does.
    Command: z.tuple([z.literal('/opt/whoosh/agent.sh')]).optional(),
    User: z.literal(['1000:1000', '0:0']).optional(),
    Args: z.array(z.string()).max(TEXTS_MAX).optional(),
    Env: z.array(z.string()).max(TEXTS_MAX).optional(),
    Labels: ManagedLabels,
    Init: z.boolean().optional(),
    ReadOnly: z.literal(true),
    CapabilityDrop: z.tuple([z.literal('ALL')]),
    CapabilityAdd: z.array(z.enum(rights.capabilities)).max(TEXTS_MAX).optional(),
    DNSConfig: NoForeignNames,
    StopGracePeriod: Count.optional(),
    HealthCheck: z.strictObject({ Test: z.tuple([z.literal('NONE')]) }).optional(),
    Mounts: z.array(mount(rights)).max(TEXTS_MAX).optional(),
    Secrets: z.array(Secret).max(TEXTS_MAX).optional(),
  });

const serviceSpec = (rights: AgentRights) =>
  z.strictObject({
    // Other containers find a service by its name, and would send their passwords to one named `gitea` or `nats`.
    Name: z.string().regex(/^whoosh-agent-/, 'must begin with whoosh-agent-'),
    Labels: ManagedLabels,
    Mode: z.strictObject({ Replicated: z.strictObject({ Replicas: z.int().min(0).max(REPLICAS_MAX) }) }),
    // Without ports: nothing outside of the network of agents reaches them.
    EndpointSpec: z.strictObject({ Mode: z.literal('dnsrr') }),
    TaskTemplate: z.strictObject({
      RestartPolicy: z.strictObject({ Condition: z.enum(['none', 'on-failure', 'any']) }).optional(),
      Networks: z.tuple([z.strictObject({ Target: z.string().min(1) })]),
      Placement: z.strictObject({ Constraints: z.array(z.string()).max(TEXTS_MAX).optional() }).optional(),
      Resources: z.strictObject({
        Limits: z.strictObject({
          NanoCPUs: Count.positive(),
          MemoryBytes: Count.positive(),
          Pids: Count.positive(),
        }),
        Reservations: z.strictObject({ NanoCPUs: Count, MemoryBytes: Count }).optional(),
      }),
      ForceUpdate: Count.optional(),
      ContainerSpec: containerSpec(rights),
    }),
  });

export type AgentSpec = z.infer<ReturnType<typeof serviceSpec>>;

const AgentSecret = z.strictObject({
  Name: z.string().min(1),
  Labels: ManagedLabels,
  Data: z.string(),
});

export type Checked<Value> = { readonly value: Value } | { readonly problem: string };

export function checkAgent(body: unknown, rights: AgentRights): Checked<AgentSpec> {
  return check(serviceSpec(rights), body);
}

export function checkSecret(body: unknown): Checked<z.infer<typeof AgentSecret>> {
  return check(AgentSecret, body);
}

/** Whether a stored service or secret was made for an agent. */
export function isManaged(object: unknown): object is { ID: string } {
  const Managed = z.object({ ID: z.string().min(1), Spec: z.object({ Labels: ManagedLabels }) });
  return Managed.safeParse(object).success;
}

/** Whether agents may be in this network. It can have the name of its stack before its own. */
export function isAgentNetwork(found: unknown, name: string): boolean {
  const network = z.object({ Name: z.string() }).safeParse(found).data?.Name;
  return network === name || network?.endsWith(`_${name}`) === true;
}

function check<Value>(schema: z.ZodType<Value>, body: unknown): Checked<Value> {
  const result = schema.safeParse(body);
  if (result.success) return { value: result.data };
  const [issue] = result.error.issues;
  return { problem: `${issue?.path.join('.') || 'body'}: ${issue?.message}` };
}
