/** Where an agent runs, unless the operator has chosen the nodes. */
import { type Instant } from '@whoosh/stdx';
import { problemOfTask } from '../../../docker/domain/docker-problem.ts';
import { type SwarmTask } from './swarm-agents.ts';

export interface SwarmNode {
  readonly id: string;
  readonly role: string;
  readonly availability: string;
  readonly state: string;
}

/** A node has rejected an agent, because it neither has this image nor can pull it. */
export interface MissingImage {
  readonly nodeId: string;
  readonly image: string;
  readonly at: Instant;
}

/** This long after the last rejection, all nodes are tried again. */
export const MISSING_IMAGE_MS = 120_000;
const MISSING_IMAGES_MAX = 500;

/**
 * Adds what these tasks show. Entries that stay are the same objects. All end together, or with many workers an agent would never get
 * past those without the image.
 */
export function missingImages(
  known: readonly MissingImage[],
  tasks: readonly Pick<SwarmTask, 'nodeId' | 'image' | 'error'>[],
  now: Instant,
): MissingImage[] {
  const all = known.some(({ at }) => Math.abs(now - at) < MISSING_IMAGE_MS) ? [...known] : [];
  for (const { nodeId, image, error = '' } of tasks) {
    if (nodeId === undefined || image === undefined || problemOfTask(error) !== 'image_missing') continue;
    if (!all.some((each) => each.nodeId === nodeId && each.image === image))
      all.push({ nodeId, image, at: now });
  }
  return all.slice(-MISSING_IMAGES_MAX);
}

/** Managers need their time for the swarm and the services. So they run an agent only when no worker can. */
export function agentConstraints(
  nodes: readonly SwarmNode[],
  missing: readonly MissingImage[],
  image: string,
): string[] {
  const active = nodes.filter(({ state, availability }) => state === 'ready' && availability === 'active');
  const lacking = active.filter(({ id }) =>
    missing.some((each) => each.nodeId === id && each.image === image),
  );
  // When all nodes lack the image, any of them can be the first to get it.
  const avoided = lacking.length === active.length ? [] : lacking;
  const hasWorker = active.some((node) => node.role === 'worker' && !avoided.includes(node));
  return [...(hasWorker ? ['node.role==worker'] : []), ...avoided.map(({ id }) => `node.id!=${id}`)];
}
