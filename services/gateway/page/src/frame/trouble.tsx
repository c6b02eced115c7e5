import { clock } from '../live/format.ts';
import type { LiveData } from '../live/live-data.ts';
import { useNow, useObservable } from '../live/observable.ts';

/** Why the page shows old data, above each view: a lost connection, or the rate limit of the server. */
export function Trouble({ live }: { live: LiveData }) {
  const nowMs = useNow();
  const limitedUntilMs = useObservable(live.api.limitedUntilMs);
  const connection = useObservable(live.connection);
  const lostAtMs = useObservable(live.lostAtMs);
  const text =
    limitedUntilMs > nowMs
      ? `Too many requests: the server answers this page again at ${clock(limitedUntilMs)}. Other tabs with this page count too.`
      : connection === 'lost' && lostAtMs !== undefined
        ? `No connection to WHOOSH since ${clock(lostAtMs)}. The page shows the last known state and connects again by itself.`
        : undefined;
  // The element is always there, because screen readers only announce changes in elements that they know.
  return (
    <div class="trouble" role="status">
      {text !== undefined && <p>{text}</p>}
    </div>
  );
}
