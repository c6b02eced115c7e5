import { isActiveCouncil } from '../../live/counts.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { mayWrite } from '../../live/rights.ts';
import { useRequest } from '../../live/use-request.ts';
import { type Council } from '../../live/views.ts';
import { ErrorAlert } from '../../parts/bits.tsx';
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
  const { error, run } = useRequest();
  const session = useObservable(live.session);
  if (!isActiveCouncil(council) || !mayWrite(session, repositoryId)) return null;
  const stop = () =>
    run(async () =>
      live.councils.put([await live.api.post<Council>(`/api/v1/councils/${council.id}/cancel`)]),
    );
  return (
    <>
      <ConfirmButton
        label="Stop council"
        question="Stop this council and its agents?"
        onConfirm={() => void stop()}
      />
      <ErrorAlert error={error} />
    </>
  );
}
