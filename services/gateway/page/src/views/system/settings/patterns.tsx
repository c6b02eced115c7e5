import { useState } from 'preact/hooks';
import type { organisations } from '@whoosh/contracts';
import { authorName } from '@whoosh/contracts/words';
import { messageOf } from '../../../live/api.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { useRequest } from '../../../live/use-request.ts';
import { useResource } from '../../../live/use-resource.ts';
import { ErrorAlert, ExternalLink } from '../../../parts/bits.tsx';
import { type Added, addOne } from './added.tsx';

const PATH = '/api/v1/repository-patterns';
const query = (values: Record<string, string>) => new URLSearchParams(values).toString();

export async function readPreview({ api }: LiveData, pattern: string): Promise<organisations.Preview> {
  let all = await api.get<organisations.Preview>(`${PATH}/preview?${query({ pattern })}`);
  while (all.next !== null) {
    const page = await api.get<organisations.Preview>(
      `${PATH}/preview?${query({ pattern, after: all.next })}`,
    );
    all = { ...page, items: [...all.items, ...page.items] };
  }
  return all;
}

interface PreviewProps {
  live: LiveData;
  preview: organisations.Preview & { pattern: string };
  onAdded: (added: readonly Added[]) => void;
  onEnd: () => void;
}

export function PatternPreview({ live, preview: { items, labels, pattern }, onAdded, onEnd }: PreviewProps) {
  const [follows, setFollows] = useState(false);
  const { isBusy, error, run } = useRequest();
  const wanted = items.filter(({ is_added: isAdded, obstacle }) => !isAdded && obstacle === null);
  const issues = wanted.reduce((sum, match) => sum + match.issue_count, 0);
  const addAll = async () => {
    if (follows) await live.api.post(PATH, { pattern });
    const added: Added[] = [];
    for (const { full_name: name } of wanted) {
      added.push(await addOne(live, name).catch((cause: unknown) => ({ name, error: messageOf(cause) })));
      onAdded([...added]);
    }
    await live.load('repositories');
    onEnd();
  };
  return (
    <div class="preview">
      <h3>
        {wanted.length} of {items.length} in {pattern} can be added
      </h3>
      {items.length === 0 && <p>Give the user of WHOOSH write access to them, for example through a team.</p>}
      <ul>
        {items.map((match) => (
          <MatchRow key={match.full_name} match={match} />
        ))}
      </ul>
      <p class={issues > 0 ? 'refused' : 'hint'}>
        {issues === 0
          ? 'No issue would start work.'
          : `${issues} labelled ${issues === 1 ? 'issue' : 'issues'} would start paid work at once.`}
      </p>
      <p class="hint">WHOOSH creates these labels where they are missing: {labels.join(', ')}.</p>
      <label>
        <input
          type="checkbox"
          checked={follows}
          onChange={(event) => setFollows(event.currentTarget.checked)}
        />{' '}
        Also add later repositories that match
      </label>
      <div class="actions">
        <button
          type="button"
          class="primary"
          disabled={isBusy || (wanted.length === 0 && !follows)}
          onClick={() => void run(addAll)}
        >
          {isBusy ? 'Adding …' : wanted.length === 0 ? 'Follow' : `Add ${wanted.length}`}
        </button>
        <button type="button" disabled={isBusy} onClick={onEnd}>
          Cancel
        </button>
      </div>
      {isBusy && <p role="status">Keep this page open until all are added.</p>}
      <ErrorAlert error={error} />
    </div>
  );
}

function MatchRow({
  match: { full_name: name, is_added: isAdded, obstacle, issues, issue_count: count },
}: {
  match: organisations.Match;
}) {
  return (
    <li>
      {name}
      {isAdded && <small>It is added already.</small>}
      {!isAdded && obstacle !== null && <small>It is left out. {obstacle}</small>}
      {issues.map(({ number, title, url }) => (
        <small key={number}>
          <ExternalLink href={url}>#{number}</ExternalLink> {title}
        </small>
      ))}
      {count > issues.length && <small>… and {count - issues.length} more</small>}
    </li>
  );
}

/** The patterns whose later repositories WHOOSH adds by itself. */
export function Patterns({ live, version }: { live: LiveData; version: unknown }) {
  const [removals, setRemovals] = useState(0);
  const { data } = useResource<{ items: organisations.PatternView[] }>(
    live,
    PATH,
    `${removals} ${version === undefined}`,
  );
  const { error, run } = useRequest();
  const stop = async (pattern: string) => {
    await live.api.delete(`${PATH}?${query({ pattern })}`);
    setRemovals(removals + 1);
  };
  return (
    <>
      {data?.items.map(({ pattern, by }) => (
        <p key={pattern}>
          WHOOSH adds later repositories that match <b>{pattern}</b>, as {authorName(by)} has chosen.{' '}
          <button
            type="button"
            aria-label={`Stop following ${pattern}`}
            onClick={() => void run(() => stop(pattern))}
          >
            Stop following
          </button>
        </p>
      ))}
      <ErrorAlert error={error} />
    </>
  );
}
