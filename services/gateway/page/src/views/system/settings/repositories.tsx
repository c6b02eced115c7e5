import { useEffect, useState } from 'preact/hooks';
import type { organisations, repositories } from '@whoosh/contracts';
import { messageOf } from '../../../live/api.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { useObservable } from '../../../live/observable.ts';
import { isAdmin } from '../../../live/rights.ts';
import { useParts, useResource } from '../../../live/use-resource.ts';
import { type Repository } from '../../../live/views.ts';
import { EmptyList, ErrorAlert } from '../../../parts/bits.tsx';
import { AddRepository } from './add-repository.tsx';
import { type Added, AddedList, addOne } from './added.tsx';
import { Connection } from './connection.tsx';
import { SecretsDialog } from './secrets.tsx';
import { SetupDialog } from './setup.tsx';
import { RepositoryProblems, RepositoryStatus } from './repository-status.tsx';

type Available = repositories.AvailableRepository;

/** The repositories in which agents work, and those that an admin can add. */
export function RepositoriesView({ live }: { live: LiveData }) {
  useParts(live, 'repositories');
  const present = [...useObservable(live.repositories).values()]
    .filter(({ removed_at: removedAt }) => removedAt === null)
    .toSorted((a, b) => a.full_name.localeCompare(b.full_name));
  const mayChange = isAdmin(live.session.value);
  const [connections, setConnections] = useState(0);
  const [isConnected, setConnected] = useState(true);
  const trials = useTrials(live, mayChange, present.length);
  return (
    <div class="repositories">
      {mayChange && (
        <Connection
          live={live}
          onView={({ source }) => setConnected(source !== 'none')}
          onChange={() => setConnections((count) => count + 1)}
        />
      )}
      {isConnected && present.length === 0 && (
        <EmptyList live={live} part="repositories" title="No repositories yet">
          Agents work in the repositories that an admin adds here.
        </EmptyList>
      )}
      {isConnected && <AddRepository live={live} />}
      {present.map((repository) => (
        <section key={repository.id} class="card">
          <header>
            <h3>
              <a href={repository.url} target="_blank" rel="noreferrer noopener">
                {repository.full_name}
              </a>
            </h3>
            <RepositoryStatus repository={repository} />
          </header>
          <RepositoryProblems repository={repository} />
          {trials.has(repository.id) && !repository.setup_problem && (
            <p class="hint">{trials.get(repository.id)}</p>
          )}
          {mayChange && <RepositoryActions live={live} repository={repository} />}
        </section>
      ))}
      {isConnected && mayChange && (
        <AvailableRepositories key={connections} live={live} present={present.length} />
      )}
    </div>
  );
}

const TRIAL_EVERY_MS = 5_000;
const TRIAL_TEXTS: Readonly<Record<organisations.Trial['status'], string>> = {
  queued: 'A run of its checks is queued.',
  waiting: 'A run of its checks starts.',
  running: 'Its checks run.',
  passed: 'Its checks have passed on the default branch.',
  failed: 'The run of its checks has failed. Setup shows why.',
  no_checks: 'It has no checks that WHOOSH knows.',
};

/** The last run of the checks, by repository. No event tells its end. */
function useTrials(live: LiveData, isAllowed: boolean, count: number): ReadonlyMap<string, string> {
  const [looks, setLooks] = useState(0);
  const path = isAllowed ? '/api/v1/repository-trials' : undefined;
  const { data } = useResource<{ items: organisations.Trial[] }>(live, path, `${count} ${looks}`);
  useEffect(() => {
    const isOpen = data?.items.some(({ status }) => ['queued', 'waiting', 'running'].includes(status));
    const timer =
      isOpen || looks < count
        ? setTimeout(() => setLooks(Math.max(looks + 1, count)), TRIAL_EVERY_MS)
        : undefined;
    return () => clearTimeout(timer);
  }, [data, looks, count]);
  return new Map(data?.items.map(({ repository_id: id, status }) => [id, TRIAL_TEXTS[status]]));
}

function RepositoryActions({ live, repository }: { live: LiveData; repository: Repository }) {
  const [shown, setShown] = useState<'Setup' | 'Secrets'>();
  const dialog = { api: live.api, repository, onClose: () => setShown(undefined) };
  return (
    <>
      <div class="actions">
        {(['Setup', 'Secrets'] as const).map((name) => (
          <button
            key={name}
            type="button"
            aria-label={`${name} of ${repository.full_name}`}
            onClick={() => setShown(name)}
          >
            {name}
          </button>
        ))}
      </div>
      {shown === 'Setup' && <SetupDialog {...dialog} />}
      {shown === 'Secrets' && <SecretsDialog {...dialog} />}
    </>
  );
}

/** What the user of WHOOSH can see in Gitea. A public repository of somebody else is missing here, and can be added by its name. */
export function AvailableRepositories({ live, present }: { live: LiveData; present: number }) {
  const [items, setItems] = useState<readonly Available[]>();
  const [error, setError] = useState('');
  const [busy, setBusy] = useState('');
  const [added, setAdded] = useState<readonly Added[]>([]);
  useEffect(() => {
    const load = async () => {
      try {
        const found = await live.api.get<{ items: Available[] }>('/api/v1/repositories/available');
        setItems(found.items);
        setError('');
      } catch (cause) {
        setError(messageOf(cause));
      }
    };
    void load();
  }, [live, present]);
  const add = async (name: string) => {
    setBusy(name);
    try {
      setAdded([await addOne(live, name)]);
      setError('');
      await live.load('repositories');
    } catch (cause) {
      setError(messageOf(cause));
    }
    setBusy('');
  };
  const others = items?.filter((one) => !one.is_added) ?? [];
  return (
    <section class="card available" aria-busy={items === undefined && error === ''}>
      <h3>In Gitea</h3>
      <AddedList added={added} />
      <ErrorAlert error={error} />
      {items === undefined && !error && <p class="hint">Loading …</p>}
      {items !== undefined && others.length === 0 && (
        <p class="hint">WHOOSH has all repositories that are shared with its user in Gitea.</p>
      )}
      <ul>
        {others.map(({ full_name: name, description, can_write: canWrite }) => (
          <li key={name}>
            <span>
              {name} <small>{description}</small>
              {!canWrite && <small class="refused"> Give the user of WHOOSH write access first.</small>}
            </span>
            <button
              type="button"
              disabled={!canWrite || busy !== ''}
              onClick={() => void add(name)}
              aria-label={`Add ${name}`}
            >
              {busy === name ? 'Adding …' : 'Add'}
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
