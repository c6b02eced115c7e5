import { type Forge, ForgeError, type ForgeEvent, type Issue } from '@whoosh/forge';
import { BoundedMap, type Clock, type Instant } from '@whoosh/stdx';
import { hasMarker } from '../base/domain/marker.ts';
import { type OwnAccount } from '../repositories/access/own-account.ts';
import { awaitsOwnWrites, followsIssue } from './domain/settling.ts';

const REMEMBERED_MAX = 1_000;

export interface OwnWritesDeps {
  readonly forge: Forge;
  readonly account: OwnAccount;
}

/** The response to each of these writes has told the monitor its result. A push or a merge has further effects. */
const OWN_ACTIONS: ReadonlySet<string> = new Set(['opened', 'edited', 'review_requested']);

/** Whether a webhook only reports what the monitor has just written. A wrong yes causes a delay, because the poll sees each change too. */
export async function isOwnWrite({ forge, account }: OwnWritesDeps, event: ForgeEvent): Promise<boolean> {
  try {
    // Everybody can write a marker, and a person can share an account with WHOOSH. So both must match.
    if (event.type === 'comment')
      return (
        event.action !== 'deleted' &&
        hasMarker(event.body) &&
        event.author === (await forge.getOwnUser())?.login
      );
    if (event.type !== 'pull_request' || !OWN_ACTIONS.has(event.action)) return false;
    return event.sender === (await account.findBot())?.login;
  } catch (error) {
    if (error instanceof ForgeError) return false;
    throw error;
  }
}

/** When the webhooks of own writes have reached this replica. */
export class RecentWrites {
  readonly #clock: Clock;
  readonly #at = new BoundedMap<string, Instant>(REMEMBERED_MAX);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(giteaId: number, number: number): void {
    this.#at.renew(`${giteaId}#${number}`, this.#clock.now());
  }

  /** Those of one repository that the poll should read now. */
  due(changes: readonly Issue[], serverTime: Instant | undefined): Issue[] {
    const isDue = ({ repository, number, updatedAt }: Issue): boolean => {
      const at = this.#at.get(`${repository.id}#${number}`);
      return at === undefined || !awaitsOwnWrites(updatedAt, serverTime, Math.abs(this.#clock.now() - at));
    };
    const numbers = new Set(changes.filter(isDue).map(({ number }) => number));
    return changes.filter(
      (change) => numbers.has(change.number) || followsIssue(change, numbers, serverTime),
    );
  }
}
