import type { organisations } from '@whoosh/contracts';
import { firstChecksText } from '@whoosh/contracts/plan-words';
import { messageOf } from '../../../live/api.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { PlanSteps } from './plan-steps.tsx';

export type Added = { readonly name: string } & (organisations.Introduction | { readonly error: string });

/** Rejects only when it is not added. */
export async function addOne({ api }: LiveData, name: string): Promise<Added> {
  const { id } = await api.post<{ id: string }>('/api/v1/repositories', { full_name: name });
  const found = await api
    .post<organisations.Introduction>(`/api/v1/repositories/${id}/introduction`, {})
    .catch((cause: unknown) => ({
      recognised: [],
      checks: [],
      labels: [],
      is_trial_queued: false,
      problem: messageOf(cause),
    }));
  return { name, ...found };
}

/** What WHOOSH has detected in the repositories that were just added. */
export function AddedList({ added }: { added: readonly Added[] }) {
  const labels = added.flatMap((one) => ('labels' in one && one.labels.length > 0 ? [one.labels] : []))[0];
  return (
    <div role="status" class="added">
      {added.map((one) => (
        <div key={one.name}>
          <p>
            {'error' in one ? (
              <span class="refused">
                {one.name} is not added: {one.error}
              </span>
            ) : (
              addedText(one)
            )}
          </p>
          {'plan' in one && one.plan && <PlanSteps plan={one.plan} isOpen={added.length === 1} />}
        </div>
      ))}
      {labels && <p class="hint">Labels, where they were missing: {labels.join(', ')}.</p>}
    </div>
  );
}

function addedText({
  name,
  checks,
  plan,
  recognised,
  problem,
  is_trial_queued: isQueued,
}: organisations.Introduction & { name: string }) {
  if (problem !== null) return `Added ${name}. Nothing is detected: ${problem}`;
  const found = `${firstChecksText(checks, plan) ?? 'It has no checks that WHOOSH knows. Name them in .whoosh.yaml'}.`;
  return (
    <>
      Added {name}. {found} {isQueued && 'A run tries them on the default branch.'}
      {recognised.map((line) => (
        <small key={line}>{line.replaceAll('`', '')}</small>
      ))}
    </>
  );
}
