import { useState } from 'preact/hooks';
import type { organisations } from '@whoosh/contracts';
import { repositoryName, repositoryPattern } from '@whoosh/stdx/repository-name';
import type { LiveData } from '../../../live/live-data.ts';
import { isAdmin } from '../../../live/rights.ts';
import { useRequest } from '../../../live/use-request.ts';
import { ErrorAlert } from '../../../parts/bits.tsx';
import { addOne, AddedList, type Added } from './added.tsx';
import { Patterns, PatternPreview, readPreview } from './patterns.tsx';

/** The form that adds a repository or an organisation, for admins. All others read who can do it. */
export function AddRepository({ live }: { live: LiveData }) {
  const [text, setText] = useState('');
  const [preview, setPreview] = useState<organisations.Preview & { pattern: string }>();
  const [added, setAdded] = useState<readonly Added[]>([]);
  const { isBusy, error, run } = useRequest();
  if (!isAdmin(live.session.value)) return <p class="hint">An admin can add repositories.</p>;
  const pattern = repositoryPattern(text);
  const submit = async (event: Event) => {
    event.preventDefault();
    await run(async () => {
      setAdded([]);
      setPreview(pattern === undefined ? undefined : { ...(await readPreview(live, pattern)), pattern });
      if (pattern !== undefined) return;
      const name = repositoryName(text);
      if (name === undefined)
        throw new Error('Write owner/name, the address of a repository, or a pattern such as acme/*.');
      setAdded([await addOne(live, name)]);
      setText('');
      await live.load('repositories');
    });
  };
  const [idle, busy] = pattern === undefined ? ['Add repository', 'Adding …'] : ['Preview', 'Reading …'];
  return (
    <section class="card add-repository">
      <form onSubmit={(event) => void submit(event)}>
        <label for="repository">Add a repository by its name</label>
        <div>
          <input
            id="repository"
            type="text"
            required
            placeholder="owner/name, or owner/* for many"
            spellcheck={false}
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
            aria-describedby="repository-hint"
          />
          <button type="submit" class="primary" disabled={isBusy}>
            {isBusy ? busy : idle}
          </button>
        </div>
        <ErrorAlert error={error} />
        <p class="hint" id="repository-hint">
          Its address works too. An organisation, or a pattern such as acme/shop-*, gets a preview first.
          WHOOSH creates labels and comments in the repository, and a webhook if it may.
        </p>
      </form>
      {preview && (
        <PatternPreview
          key={preview}
          live={live}
          preview={preview}
          onAdded={setAdded}
          onEnd={() => setPreview(undefined)}
        />
      )}
      <AddedList added={added} />
      <Patterns live={live} version={preview} />
    </section>
  );
}
