import { useEffect, useState } from 'preact/hooks';
import { isActiveCouncil } from '../../live/counts.ts';
import { capitalized } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { useResource } from '../../live/use-resource.ts';
import { type Artifact, type Brief, type Council } from '../../live/views.ts';
import { Chip } from '../../parts/chip.tsx';
import { StopCouncil } from './stop-council.tsx';
import { ArtifactReader } from './artifact-reader.tsx';
import { Artifacts, PhaseSteps, Seats } from './council-parts.tsx';

/** The councils of a project: what the newest one does, and what each has written. */
export function Councils({ live, brief }: { live: LiveData; brief: Brief }) {
  const { data, error } = useResource<{ items: Council[] }>(
    live,
    `/api/v1/councils?task_id=${brief.id}`,
    brief.council_id,
  );
  useEffect(() => live.councils.put(data?.items ?? []), [live, data]);
  const [newest, ...earlier] = [...useObservable(live.councils).values()]
    .filter(({ task_id: id }) => id === brief.id)
    .toSorted((a, b) => b.created_at.localeCompare(a.created_at));
  return (
    <>
      {error && (
        <p class="reason" role="alert">
          Cannot load the council: {error}
        </p>
      )}
      {newest && <CouncilSection live={live} council={newest} brief={brief} />}
      {earlier.length > 0 && (
        <details>
          <summary>Earlier councils ({earlier.length})</summary>
          <div class="stack">
            {earlier.map((council) => (
              <CouncilSection key={council.id} live={live} council={council} brief={brief} />
            ))}
          </div>
        </details>
      )}
    </>
  );
}

function CouncilSection({ live, council, brief }: { live: LiveData; council: Council; brief: Brief }) {
  const [reading, setReading] = useState<Artifact>();
  const isActive = isActiveCouncil(council);
  return (
    <section class="council">
      <header>
        <h2>Council {council.attempt > 1 && <small>attempt {council.attempt}</small>}</h2>
        <Chip state={council.status} />
        <StopCouncil live={live} council={council} repositoryId={brief.repository_id} />
      </header>
      {isActive && brief.council_activity && <p>{capitalized(brief.council_activity)}</p>}
      {council.reason && <p class="reason">{council.reason}</p>}
      {isActive && council.round && <PhaseSteps round={council.round} />}
      <Artifacts council={council} onRead={setReading} />
      <details open={isActive}>
        <summary>Who takes part, and why</summary>
        <Seats council={council} />
      </details>
      {reading && (
        <ArtifactReader
          live={live}
          council={council}
          artifact={reading}
          onClose={() => setReading(undefined)}
        />
      )}
    </section>
  );
}
