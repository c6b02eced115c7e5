import type { transcripts } from '@whoosh/contracts';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type ConnectionState, readEvents } from '../../live/event-stream.ts';
import type { LiveData } from '../../live/live-data.ts';
import { addPart, type ShownEntry } from '../../live/transcript.ts';
import { Empty } from '../bits.tsx';
import { Entry } from './entry.tsx';

const ENTRIES_SHOWN = 200;
/** The page follows new entries while its end is at most this far away. */
const END_PIXELS = 120;

const EXPIRED = 'WHOOSH keeps transcripts for 30 days.';

interface TranscriptProps {
  readonly live: LiveData;
  readonly agentId: string;
  readonly isOnline: boolean;
  /** Whether its beginning is older than WHOOSH keeps transcripts. */
  readonly hasExpired?: boolean;
  /** Shows only this many entries at first. */
  readonly newest?: number | undefined;
  /** Shows only the entries of this time, for an agent that also works on other tasks. */
  readonly between?: readonly [from: string, to: string | null] | undefined;
}

/** What an agent says and does, from its beginning and live. */
export function Transcript({
  live,
  agentId,
  isOnline,
  hasExpired = false,
  newest,
  between,
}: TranscriptProps) {
  const { entries, connection } = useTranscript(live, agentId);
  const [shown, setShown] = useState(newest ?? ENTRIES_SHOWN);
  const [from = 0, to = Infinity] =
    between?.map((time) => (time === null ? Infinity : Date.parse(time))) ?? [];
  const all = [...entries.values()].filter(({ at }) => Date.parse(at) >= from && Date.parse(at) <= to);
  const { end, isAtEnd, goToEnd } = useFollow(all.at(-1));
  if (all.length === 0) {
    if (hasExpired) return <Empty title="The transcript has expired">{EXPIRED}</Empty>;
    if (connection !== 'live') return <Empty title="Loading the transcript …">{null}</Empty>;
    return (
      <Empty title={isOnline ? 'No transcript yet' : 'No transcript'}>
        Messages, tools and changes of a coding agent appear here while it works. {EXPIRED} Simulated agents
        have none.
      </Empty>
    );
  }
  const hidden = Math.max(0, all.length - shown);
  return (
    <section class="card transcript" aria-label="Transcript">
      {hasExpired && <p class="hint">Its beginning may have expired. {EXPIRED}</p>}
      {hidden > 0 && (
        <button type="button" onClick={() => setShown((count) => count + ENTRIES_SHOWN)}>
          Show earlier entries ({hidden})
        </button>
      )}
      <ol>
        {all.slice(hidden).map((entry) => (
          <Entry key={entry.key} entry={entry} isOnline={isOnline} />
        ))}
      </ol>
      <div ref={end} />
      {connection === 'lost' && (
        <p class="reason" role="alert">
          The connection is lost. The page connects again automatically.
        </p>
      )}
      {!isAtEnd && (
        <button type="button" class="newest" onClick={goToEnd}>
          Go to the newest entry
        </button>
      )}
    </section>
  );
}

export function useTranscript(live: LiveData, agentId: string | undefined) {
  const [entries, setEntries] = useState<ReadonlyMap<string, ShownEntry>>(new Map());
  const [connection, setConnection] = useState<ConnectionState>('connecting');
  useEffect(() => {
    if (agentId === undefined) return undefined;
    return readEvents({
      api: live.api,
      path: `/api/v1/agents/${agentId}/transcript`,
      onEvent: ({ event, data }) => {
        if (event === 'reset') setEntries(new Map());
        else if (event === 'transcript')
          setEntries((known) => addPart(known, data as transcripts.Transcript));
      },
      onStateChange: setConnection,
      onUnauthorized: () => undefined,
    });
  }, [live, agentId]);
  return { entries, connection };
}

/** Keeps the end of the transcript in its place when new entries arrive, as long as the person has not scrolled away from it. */
function useFollow(newest: ShownEntry | undefined) {
  const [isAtEnd, setAtEnd] = useState(true);
  const end = useRef<HTMLDivElement>(null);
  /** Where the end is on the screen. Undefined while the page does not follow it. */
  const followed = useRef<number>(undefined);
  const place = () => end.current?.getBoundingClientRect().top ?? 0;
  useEffect(() => {
    const onScroll = () => {
      const isNear = place() - innerHeight < END_PIXELS;
      // At the start, the whole transcript may fit on the screen. Then nothing has to move.
      followed.current = isNear && scrollY > 0 ? place() : undefined;
      setAtEnd(isNear);
    };
    onScroll();
    addEventListener('scroll', onScroll, { passive: true });
    return () => removeEventListener('scroll', onScroll);
  }, [newest]);
  useLayoutEffect(() => {
    if (followed.current !== undefined) scrollBy({ top: place() - followed.current });
  }, [newest]);
  return { end, isAtEnd, goToEnd: () => end.current?.scrollIntoView({ block: 'center' }) };
}
