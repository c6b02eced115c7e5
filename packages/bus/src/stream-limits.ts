/** How much disk space each stream may use. NATS reserves the whole limit of a stream, and refuses a stream that does not fit. */
import { type StreamDecl, STREAMS } from '@whoosh/contracts';

export const MIB = 1024 * 1024;
/** For all streams on a server without a cluster, which is often a laptop. */
const SINGLE_SERVER_MIB = 1024;
const DECLARED_MIB =
  Object.values<StreamDecl>(STREAMS).reduce((sum, { maxBytes = 0 }) => sum + maxBytes, 0) / MIB;

export interface StreamStorage {
  readonly isCluster: boolean;
  /** For all streams together, if the operator has chosen it. */
  readonly storageMib?: number | undefined;
}

/** The share of a stream in the storage. The streams keep the proportions of their declared limits. */
export function streamLimit(declaredBytes: number, { isCluster, storageMib }: StreamStorage): number {
  const totalMib = storageMib ?? (isCluster ? DECLARED_MIB : SINGLE_SERVER_MIB);
  return Math.floor(((declaredBytes / MIB) * totalMib) / DECLARED_MIB) * MIB;
}

/** NATS deletes messages to meet a lower limit. So a stream keeps its limit unless the lower one leaves as much room as it has used. */
export function canChangeLimit(stream: { limit: number; storedBytes: number }, wanted: number): boolean {
  return wanted >= 2 * stream.storedBytes || (stream.limit > 0 && wanted >= stream.limit);
}
