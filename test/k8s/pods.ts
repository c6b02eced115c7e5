/** The parts of Kubernetes' objects that the test reads, and what a kubelet would make of them. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ControlPlane } from './control-plane.ts';

type Texts = Readonly<Record<string, string>>;

interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
}

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: {
      readonly secretKeyRef?: { readonly name: string; readonly key: string };
      readonly fieldRef?: { readonly fieldPath: string };
    };
  }[];
  readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
  readonly resources: { readonly limits?: Texts };
  readonly securityContext: { readonly readOnlyRootFilesystem?: boolean };
  readonly startupProbe?: Probe;
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
}

export interface Pod {
  readonly metadata: { readonly name: string; readonly labels: Texts };
  readonly spec: {
    readonly subdomain?: string;
    readonly serviceAccountName: string;
    readonly enableServiceLinks: boolean;
    readonly initContainers?: readonly Container[];
    readonly containers: readonly Container[];
    readonly volumes?: readonly { readonly name: string; readonly configMap?: { readonly name: string } }[];
  };
}

export interface Service {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly clusterIP: string;
    readonly publishNotReadyAddresses?: boolean;
    readonly selector: Texts;
    readonly ports: readonly { readonly port: number; readonly targetPort: string }[];
  };
}

export interface PodContainer {
  readonly pod: Pod;
  readonly container: Container;
}

export async function list<Item>({ kubectl }: ControlPlane, kind: string): Promise<Item[]> {
  return (JSON.parse(await kubectl('get', kind, '-n', 'backbeat', '-o', 'json')) as { items: Item[] }).items;
}

/** The data of all Secrets or ConfigMaps, by their names. */
export async function dataOf(
  plane: ControlPlane,
  kind: 'secrets' | 'configmaps',
): Promise<Map<string, Texts>> {
  const items = await list<{ metadata: { name: string }; data: Texts }>(plane, kind);
  return new Map(items.map(({ metadata, data }) => [metadata.name, data]));
}

export function containersOf(pod: Pod): PodContainer[] {
  return [...(pod.spec.initContainers ?? []), ...pod.spec.containers].map((container) => ({
    pod,
    container,
  }));
}

export function portOf({ ports = [] }: Container, name: string): number | undefined {
  return ports.find((port) => port.name === name)?.containerPort;
}

export function variablesOf({ pod, container }: PodContainer, secrets: ReadonlyMap<string, Texts>): Texts {
  const entries = container.env.map(({ name, value, valueFrom: { secretKeyRef, fieldRef } = {} }) => {
    if (value !== undefined) return [name, value] as const;
    if (fieldRef?.fieldPath === 'metadata.name') return [name, pod.metadata.name] as const;
    const encoded = secretKeyRef && secrets.get(secretKeyRef.name)?.[secretKeyRef.key];
    if (encoded === undefined) throw new Error(`${name} of ${container.name} has no value`);
    return [name, Buffer.from(encoded, 'base64').toString()] as const;
  });
  return Object.fromEntries(entries);
}

/** Creates a folder for each volume. Returns a function that moves a path of the container into these folders. */
export async function mountVolumes(
  { pod, container }: PodContainer,
  folder: string,
  configMaps: ReadonlyMap<string, Texts>,
): Promise<(text: string) => string> {
  const root = join(folder, pod.metadata.name);
  const mounts = container.volumeMounts ?? [];
  for (const { name, mountPath } of mounts) {
    await mkdir(join(root, mountPath), { recursive: true });
    const source = pod.spec.volumes?.find((volume) => volume.name === name)?.configMap?.name;
    for (const [file, text] of Object.entries(configMaps.get(source ?? '') ?? {}))
      await writeFile(join(root, mountPath, file), text);
  }
  return (text) => {
    if (!text.startsWith('/')) return text;
    if (mounts.some(({ mountPath }) => `${text}/`.startsWith(`${mountPath}/`))) return join(root, text);
    throw new Error(`${text} is on no volume of ${container.name}`);
  };
}
