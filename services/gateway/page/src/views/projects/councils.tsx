import { useState } from 'preact/hooks';
import { isActiveCouncil } from '../../live/counts.ts';
import { useObservable } from '../../live/observable.ts';
import type { Artifact, Council, LiveData } from '../../live/live-data.ts';
import { Ago, EmptyList, LoadError } from '../../parts/bits.tsx';
import { Chip } from '../../parts/chip.tsx';
import { ViewCount } from '../../parts/view-count.tsx';
import { ArtifactReader } from './artifact-reader.tsx';
import { Artifacts, PhaseSteps, Seats } from './council-parts.tsx';
import { StopButton } from '../../parts/work/stop-button.tsx';

export function CouncilsView({ live }: { live: LiveData }) {
  useObservable(live.councils);
  const [reading, setReading] = useState<{ council: Council; artifact: Artifact } | null>(null);
  const councils = live.councils.newest.toSorted(
    (a, b) => Number(isActiveCouncil(b)) - Number(isActiveCouncil(a)),
  );
  if (councils.length === 0) {
    return (
      <EmptyList live={live} part="councils" title="No councils yet">
        To start a council, open an issue with “Design Brief” in its title and the label{' '}
        <code>chorus-entrypoint</code>.
      </EmptyList>
    );
  }
  return (
    <div class="councils">
      <ViewCount live={live} view="councils" />
      <LoadError live={live} part="councils" />
      {councils.map((council) => (
        <article key={council.id} class={`card council ${isActiveCouncil(council) ? '' : 'ended'}`}>
          <header>
            <div>
              <p class="line">
                {council.project_name}
                {council.attempt > 1 && ` · attempt ${council.attempt}`}
              </p>
              <h3>{council.title}</h3>
            </div>
            <Chip state={council.status} />
          </header>
          {council.reason && <p class="reason">{council.reason}</p>}
          {isActiveCouncil(council) && council.round && <PhaseSteps round={council.round} />}
          {isActiveCouncil(council) ? (
            <Seats council={council} />
          ) : (
            <details>
              <summary>Who took part, and why</summary>
              <Seats council={council} />
            </details>
          )}
          <Artifacts council={council} onRead={(artifact) => setReading({ council, artifact })} />
          <footer>
            <Ago at={council.updated_at} />
            <StopButton live={live} council={council} />
          </footer>
        </article>
      ))}
      {reading && <ArtifactReader live={live} {...reading} onClose={() => setReading(null)} />}
    </div>
  );
}
