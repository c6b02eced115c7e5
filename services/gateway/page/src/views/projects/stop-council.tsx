import { useState } from 'preact/hooks';
import { messageOf } from '../../live/api.ts';
import { isActiveCouncil } from '../../live/counts.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { mayWrite } from '../../live/rights.ts';
import { type Council } from '../../live/views.ts';
import { ConfirmButton } from '../../parts/confirm-button.tsx';

export function StopCouncil({
  live,
  council,
  repositoryId,
}: {
  live: LiveData;
  council: Council;
  repositoryId: string;
}) {
  const [error, setError] = useState('');
  const session = useObservable(live.session);
  if (!isActiveCouncil(council) || !mayWrite(session, repositoryId)) return null;
  const stop = async () => {
    try {
      live.councils.put([await live.api.post<Council>(`/api/v1/councils/${council.id}/cancel`)]);
      setError('');
    } catch (cause) {
      setError(messageOf(cause));
    }
  };
  return (
    <>
      <ConfirmButton
        label="Stop council"
        question="Stop this council and its agents?"
        onConfirm={() => void stop()}
      />
      {error && (
        <p class="refused" role="alert">
          {error}
        </p>
      )}
    </>
  );
}
