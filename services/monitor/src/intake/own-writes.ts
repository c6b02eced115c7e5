import { type Forge, ForgeError, type ForgeEvent } from '@whoosh/forge';
import { hasMarker } from '../base/domain/marker.ts';
import { type OwnAccount } from '../repositories/access/own-account.ts';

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
