import { useState } from 'preact/hooks';
import { messageOf } from '../../live/api.ts';
import type { Council, LiveData, Team } from '../../live/live-data.ts';
import { isAdmin } from '../../live/rights.ts';
import { ConfirmButton } from '../confirm-button.tsx';

const ENDED: ReadonlySet<string> = new Set(['completed', 'failed', 'cancelled']);

type StopProps = { readonly live: LiveData } & ({ readonly team: Team } | { readonly council: Council });

/** Lets an admin stop a team or a council with its agents. */
export function StopButton({ live, ...owner }: StopProps) {
  const [error, setError] = useState('');
  const { status } = 'team' in owner ? owner.team : owner.council;
  if (ENDED.has(status) || !isAdmin(live.session.value)) return null;
  const name = 'team' in owner ? 'team' : 'council';
  const stop = async () => {
    try {
      if ('team' in owner) {
        const body = { status: 'cancelled', reason: 'an administrator stopped the team' };
        await live.api.put(`/api/v1/teams/${owner.team.id}/status`, body);
      } else await live.api.post(`/api/v1/councils/${owner.council.id}/cancel`);
      setError('');
    } catch (cause) {
      setError(messageOf(cause));
    }
    await live.load(`${name}s`);
  };
  return (
    <>
      <ConfirmButton
        label={`Stop ${name}`}
        question={`Stop this ${name} and its agents?`}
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
