import { type claimedWork } from '@whoosh/contracts';
import { BoundedMap, type Instant } from '@whoosh/stdx';
import { isIdle } from '../../agents/domain/promised-beat.ts';
import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';

/** Beyond this number, the agent with the oldest claim is forgotten. A list needs at most about 20 kB. */
export const AGENTS_WITH_FILES_MAX = 2_000;

interface Work {
  readonly taskId: string;
  readonly at: Instant;
  /** When a claim named each path first. */
  readonly since: ReadonlyMap<string, Instant>;
}

/**
 * The files that agents name in their newest StatusClaims. They are only in memory, so no row, event or history shows them, and the next
 * claims restore them after a restart.
 */
export class FilesInWork {
  /** The oldest claim is first. */
  readonly #byAgent = new BoundedMap<string, Work>(AGENTS_WITH_FILES_MAX);

  /** A claim without a list keeps the earlier one, as long as the agent works on the same task. */
  receive(agentId: string, claim: ReceivedClaim, files: readonly string[] | undefined): void {
    const known = this.#byAgent.get(agentId);
    if (known === undefined && files === undefined) return;
    this.#byAgent.delete(agentId);
    const { taskId, at } = claim;
    if (taskId === null || isIdle(claim.state)) return;
    const before = known?.taskId === taskId ? known.since : undefined;
    const since = files ? new Map(files.map((path) => [path, before?.get(path) ?? at])) : before;
    if (since === undefined || since.size === 0) return;
    this.#byAgent.set(agentId, { taskId, at, since });
  }

  /** @param heardSince an agent without a claim since then does not run any more */
  shared(agentId: string, others: readonly string[], heardSince: Instant): claimedWork.SharedFiles[] {
    const own = this.#byAgent.get(agentId);
    if (own === undefined) return [];
    return others.flatMap((otherId) => {
      const other = this.#byAgent.get(otherId);
      if (other === undefined || other.at < heardSince || other.taskId === own.taskId) return [];
      const both = [...own.since].flatMap(([path, ownAt]) => {
        const otherAt = other.since.get(path);
        return otherAt === undefined ? [] : [{ path, ownAt, otherAt }];
      });
      const [first] = both.toSorted((a, b) => Math.max(a.ownAt, a.otherAt) - Math.max(b.ownAt, b.otherAt));
      if (first === undefined) return [];
      const later = first.ownAt === first.otherAt ? 'unknown' : first.ownAt > first.otherAt ? 'own' : 'other';
      return [{ agent_id: otherId, task_id: other.taskId, files: both.map(({ path }) => path), later }];
    });
  }
}
