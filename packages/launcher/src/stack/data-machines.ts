/** Which machines of a swarm keep the data of a stack. */

export interface SwarmNode {
  readonly id: string;
  readonly host: string;
}

export interface SwarmNodes {
  readonly count: number;
  /** The host names of the machines with the label `whoosh.data=true`. */
  readonly withData: readonly string[];
  /** The machine on which the sample Gitea server has run last. It has the volume. */
  readonly withSample?: string | undefined;
  /** The manager that this command talks to. */
  readonly self?: SwarmNode | undefined;
  /** Undefined before the first deployment. */
  readonly deployed?: DeployedData | undefined;
}

export interface DeployedData {
  readonly isReplicated: boolean;
  /** The host names of the machines on which NATS, PostgreSQL and pulse have run last. */
  readonly hosts: readonly string[];
}

/** A majority of them must run. More would only make each write slower. */
const REPLICATED_NODES = [3, 5];
const LABEL = 'the label whoosh.data=true';

/**
 * True when this machine alone keeps the data, and false when the machines with the label do. Throws when a deployment would start a
 * service on a machine that lacks its volume, because Docker would give it an empty one.
 */
export function isOnlyDataMachine({ withData, self, deployed }: SwarmNodes): boolean {
  const count = withData.length;
  const isReplicated = REPLICATED_NODES.includes(count);
  if (deployed?.isReplicated === false && count > 1) {
    throw new Error(
      `This stack keeps its data on one machine, but ${count} have ${LABEL}. Workers need no label: docker node update --label-rm whoosh.data NAME. ` +
        'For three or five data machines, back up, remove the stack with its volumes, deploy, and restore.',
    );
  }
  if (isReplicated) return false;
  if (count > 1 || deployed?.isReplicated === true) {
    throw new Error(
      `To replicate their data, NATS and pulse need three or five machines with ${LABEL}, and there are ${count}. ` +
        'Run for each: docker node update --label-add whoosh.data=true NAME',
    );
  }
  const isOther = (host: string) => self !== undefined && host !== self.host;
  const used = deployed?.hosts.find(isOther);
  if (used !== undefined) {
    throw new Error(
      `This stack uses volumes on ${used}, so deploy it there. If Docker has moved a service there and your data is here, remove the stack without its volumes, and deploy again.`,
    );
  }
  const labelled = withData.find(isOther);
  if (labelled !== undefined) {
    throw new Error(
      `Only ${labelled} has ${LABEL}, so deploy there. To keep the data on this machine, run: docker node update --label-rm whoosh.data ${labelled}`,
    );
  }
  return true;
}
