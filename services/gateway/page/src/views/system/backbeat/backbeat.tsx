import { useEffect } from 'preact/hooks';
import { useObservable } from '../../../live/observable.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { Empty } from '../../../parts/bits.tsx';
import { BeatBand } from './beat-band.tsx';
import { Objectives } from './objectives.tsx';
import { PulseNodes } from './pulse-nodes.tsx';
import { Reports } from './reports.tsx';
import { TempoCard } from './tempo-card.tsx';

/** While this view is open. Several open pages stay below the rate limit. */
const READ_EVERY_MS = 3_000;

/** The pulses, the tempo, the objectives and the BarReports. */
export function BackbeatView({ live }: { live: LiveData }) {
  const status = useObservable(live.backbeat);
  const term = useObservable(live.beats).at(-1)?.frame.metadata?.term;
  useEffect(() => {
    const read = () => {
      if (document.visibilityState === 'visible') void live.load('BACKBEAT');
    };
    read();
    const timer = setInterval(read, READ_EVERY_MS);
    return () => clearInterval(timer);
    // A new term means a new leader. Load the status at once.
  }, [live, term]);
  if (status?.enabled === false) {
    return <Empty title="BACKBEAT is disabled">Councils use a local clock for their rounds.</Empty>;
  }
  return (
    <div class="backbeat">
      <BeatBand live={live} />
      <PulseNodes status={status} />
      <TempoCard live={live} status={status} />
      <Objectives status={status} />
      <Reports live={live} />
    </div>
  );
}
