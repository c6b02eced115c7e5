import { useState } from 'preact/hooks';
import { messageOf } from '../../../live/api.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { isAdmin } from '../../../live/rights.ts';

/** The form that adds a repository, for admins. All others read who can do it. */
export function AddRepository({ live }: { live: LiveData }) {
  const [name, setName] = useState('');
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState('');
  if (!isAdmin(live.session.value)) return <p class="hint">An admin can add repositories.</p>;
  const submit = async (event: Event) => {
    event.preventDefault();
    setBusy(true);
    try {
      await live.api.post('/api/v1/repositories', { full_name: name.trim() });
      setName('');
      setError('');
      await live.load('repositories');
    } catch (cause) {
      setError(messageOf(cause));
    }
    setBusy(false);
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
      {error && (
        <p class="refused" role="alert">
          {error}
        </p>
      )}
      <p class="hint" id="repository-hint">
        WHOOSH creates labels and comments in the repository, and a webhook if it may.
      </p>
    </form>
  );
}
