import type { Api } from './api.ts';
import { follow } from './hub/link.ts';
import type { ConnectionState, StreamEvent, StreamKind } from './hub/messages.ts';

export type { ConnectionState, StreamEvent };

interface StreamOptions {
  readonly api: Api;
  readonly path: string;
  /** @default 'transcript' */
  readonly kind?: StreamKind;
  /** The event `reset` says that all earlier events are void. */
  readonly onEvent: (event: StreamEvent) => void;
  readonly onStateChange: (state: ConnectionState) => void;
  readonly onUnauthorized: () => void;
}

/**
 * Reads an event stream until the returned function is called. All tabs with the same credential share its connection. A transcript
 * pauses while its tabs are hidden. After a pause or a lost connection, the stream continues behind its last event.
 */
export function readEvents(options: StreamOptions): () => void {
  const { api, path, kind = 'transcript', onEvent, onStateChange, onUnauthorized } = options;
  return follow(kind, { url: api.url(path), headers: api.headers }, (news) => {
    if (news.type === 'event') onEvent(news.event);
    else if (news.type === 'state') onStateChange(news.state);
    else if (news.status === 401) onUnauthorized();
    else api.noteRateLimit(news.status, news.retryAfter);
  });
}
