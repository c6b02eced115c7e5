import { useEffect, useState } from 'preact/hooks';
import type { gitea } from '@whoosh/contracts';
import { ApiError } from '../../../live/api.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { useRequest } from '../../../live/use-request.ts';
import { Ago, ErrorAlert } from '../../../parts/bits.tsx';

type View = gitea.GiteaConnectionView;

const PATH = '/api/v1/gitea';

/** Shows whether WHOOSH can use Gitea, and lets an admin connect it. */
export function Connection({
  live,
  onView,
  onChange,
}: {
  live: LiveData;
  onView: (view: View) => void;
  onChange: () => void;
}) {
  const [view, setView] = useState<View>();
  // It begins with a check.
  const { isBusy, error, run: send } = useRequest({ isBusy: true });
  const [isEditing, setEditing] = useState(false);
  const run = (request: () => Promise<View>): Promise<boolean> =>
    send(async () => {
      const found = await request();
      setView(found);
      onView(found);
    });
  const check = () => run(() => live.api.get<View>(PATH));
  useEffect(() => void check(), [live]);
  const connect = async (given: { base_url: string; token: string }) => {
    const isConnected = await run(() =>
      live.api.put<View>(PATH, given).catch((cause: unknown) => {
        // Gitea is probably slow, and the monitor continues. The next check shows the result.
        if (cause instanceof ApiError && cause.code === 'outcome_unknown') return live.api.get<View>(PATH);
        throw cause;
      }),
    );
    if (!isConnected) return;
    setEditing(false);
    onChange();
  };
  const needsForm =
    view !== undefined && view.change_problem === null && (isEditing || view.source === 'none');
  return (
    <section class="card connection" aria-busy={isBusy}>
      <header>
        <h3>{view?.base_url ? `Gitea: ${view.base_url}` : 'Connect Gitea'}</h3>
        {view?.base_url && (
          // Not disabled while it checks, because a disabled button loses the focus of the keyboard.
          <button
            type="button"
            onClick={() => {
              if (!isBusy) void check();
            }}
          >
            {isBusy ? 'Checking …' : 'Check again'}
          </button>
        )}
      </header>
      <ErrorAlert error={error} />
      {view && view.source !== 'none' && <Checks view={view} />}
      {needsForm && <ConnectForm isBusy={isBusy} address={view.base_url ?? ''} onConnect={connect} />}
      {view?.change_problem && <p class="hint">{view.change_problem}</p>}
      {view?.change_problem === null && view.source !== 'none' && !isEditing && (
        <button type="button" onClick={() => setEditing(true)}>
          Change connection
        </button>
      )}
    </section>
  );
}

function Checks({ view }: { view: View }) {
  const { user, checks, webhook_url: webhook, webhook_received_at: receivedAt } = view;
  return (
    <ul class="checks">
      {user && <li class="ok">Signed in to Gitea as {user}</li>}
      {checks.map(({ name, problem }) => (
        <li key={name} class={problem === null ? 'ok' : 'problem'}>
          {name}
          {problem !== null && <small>: {problem}</small>}
        </li>
      ))}
      <li class={receivedAt === null ? '' : 'ok'}>
        {webhook === null && 'Webhooks are off. WHOOSH looks for changes every few seconds.'}
        {webhook !== null && receivedAt === null && (
          <>
            No webhook received in the last 24 hours. WHOOSH looks for changes every few seconds. To get
            webhooks, Gitea must reach <code>{webhook}</code>.
          </>
        )}
        {receivedAt !== null && (
          <>
            Last webhook received <Ago at={receivedAt} />
          </>
        )}
      </li>
    </ul>
  );
}

function ConnectForm({
  isBusy,
  address,
  onConnect,
}: {
  isBusy: boolean;
  address: string;
  onConnect: (given: { base_url: string; token: string }) => Promise<void>;
}) {
  const [baseUrl, setBaseUrl] = useState(address);
  const [token, setToken] = useState('');
  const submit = (event: Event) => {
    event.preventDefault();
    void onConnect({ base_url: baseUrl.trim(), token: token.trim() });
  };
  return (
    <form onSubmit={submit}>
      <label>
        Address of Gitea
        <input
          type="url"
          required
          placeholder="https://gitea.example.com"
          value={baseUrl}
          onInput={(event) => setBaseUrl(event.currentTarget.value)}
        />
      </label>
      <label>
        Access token
        <input
          type="password"
          required
          autocomplete="off"
          value={token}
          onInput={(event) => setToken(event.currentTarget.value)}
        />
      </label>
      <p class="hint">
        Create a user for WHOOSH in Gitea, and a token for it under <i>Settings → Applications</i>, with the
        scopes <code>write:issue</code>, <code>write:repository</code>, <code>read:user</code> and{' '}
        <code>read:organization</code>. With <code>write:user</code>, WHOOSH also sets up the sign-in. It
        stores the token encrypted.
      </p>
      <button type="submit" class="primary" disabled={isBusy}>
        {isBusy ? 'Checking …' : 'Connect Gitea'}
      </button>
    </form>
  );
}
