import { useEffect } from 'preact/hooks';
import { useObservable } from '../../../live/observable.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { useParts } from '../../../live/use-resource.ts';
import { Empty } from '../../../parts/bits.tsx';
import { BeatBand } from './beat-band.tsx';
import { Objectives } from './objectives.tsx';
import { PulseNodes } from './pulse-nodes.tsx';
import { Reports } from './reports.tsx';
import { TempoCard } from './tempo-card.tsx';

/** The pulses, the tempo, the objectives and the BarReports. */
export function BackbeatView({ live }: { live: LiveData }) {
  const status = useObservable(live.backbeat);
  const term = useObservable(live.beats).at(-1)?.frame.metadata?.term;
  useParts(live, 'BACKBEAT', 'BarReports');
  // A new term means a new leader, so the status is loaded at once.
  useEffect(() => void (term !== undefined && live.load('BACKBEAT')), [live, term]);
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
