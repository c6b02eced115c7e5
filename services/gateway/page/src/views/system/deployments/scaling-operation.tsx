import { plain } from '../../../live/format.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { isAdmin } from '../../../live/rights.ts';
import { useRequest } from '../../../live/use-request.ts';
import { type ScalingOperation } from '../../../live/views.ts';
import { ConfirmButton } from '../../../parts/confirm-button.tsx';

const CLASSES = { open: 'now', passed: 'done', rolled_back: 'round' } as const;

interface ProgressProps {
  readonly live: LiveData;
  /** Undefined for the agents of a council or team. */
  readonly operation: ScalingOperation | undefined;
}

/** The waves of an operation, and what an admin can decide about it. */
export function ScalingProgress({ live, operation }: ProgressProps) {
  if (operation === undefined) return null;
  const { waves, wave_sizes: sizes, reason } = operation;
  return (
    <>
      <p class="why">{reason}</p>
      <ol class="steps" aria-label="Waves">
        {sizes.map((agents, index) => {
          const wave = waves[index];
          return (
            <li
              key={index}
              class={wave && CLASSES[wave.status]}
              aria-current={wave?.status === 'open' ? 'step' : undefined}
              title={wave?.gates.map(({ gate, reason: why }) => `${gate}: ${why}`).join('\n')}
            >
              wave {index + 1} ({agents}) {wave ? plain(wave.status) : ''}
            </li>
          );
        })}
      </ol>
      <Decision live={live} operation={operation} />
    </>
  );
}

function Decision({ live, operation: { id, status } }: { live: LiveData; operation: ScalingOperation }) {
  const { error, run } = useRequest();
  const isOpen = status === 'running' || status === 'held';
  if (!isOpen || !isAdmin(live.session.value)) return null;
  const decide = async (decision: 'resume' | 'cancel') => {
    await run(() => live.api.post(`/api/v1/scaling/operations/${id}/${decision}`));
    await live.load('scaling operations');
  };
  return (
    <p>
      {status === 'held' && (
        <ConfirmButton
          label="Accept the wave"
          question="Continue although a health gate is inconclusive?"
          onConfirm={() => void decide('resume')}
        />
      )}{' '}
      <ConfirmButton
        label="Cancel scaling"
        question="Remove the agents of the open wave?"
        onConfirm={() => void decide('cancel')}
      />
      {error && (
        <span class="refused" role="alert">
          {error}
        </span>
      )}
    </p>
  );
}
