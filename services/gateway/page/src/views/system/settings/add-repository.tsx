import { useState } from 'preact/hooks';
import type { LiveData } from '../../../live/live-data.ts';
import { isAdmin } from '../../../live/rights.ts';
import { useRequest } from '../../../live/use-request.ts';
import { ErrorAlert } from '../../../parts/bits.tsx';

/** The form that adds a repository, for admins. All others read who can do it. */
export function AddRepository({ live }: { live: LiveData }) {
  const [name, setName] = useState('');
  const { isBusy, error, run } = useRequest();
  if (!isAdmin(live.session.value)) return <p class="hint">An admin can add repositories.</p>;
  const submit = async (event: Event) => {
    event.preventDefault();
    await run(async () => {
      await live.api.post('/api/v1/repositories', { full_name: name.trim() });
      setName('');
      await live.load('repositories');
    });
  };
  return (
    <form class="card add-repository" onSubmit={(event) => void submit(event)}>
      <label for="repository">Add a repository by its name</label>
      <div>
        <input
          id="repository"
          type="text"
          required
          placeholder="owner/name"
          spellcheck={false}
          value={name}
          onInput={(event) => setName(event.currentTarget.value)}
          aria-describedby="repository-hint"
        />
        <button type="submit" class="primary" disabled={isBusy}>
          {isBusy ? 'Adding …' : 'Add repository'}
        </button>
      </div>
      <ErrorAlert error={error} />
      <p class="hint" id="repository-hint">
        WHOOSH creates labels and comments in the repository, and a webhook if it may.
      </p>
    </form>
  );
}
