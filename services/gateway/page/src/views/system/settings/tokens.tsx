import { useState } from 'preact/hooks';
import type { tokens } from '@whoosh/contracts';
import { authorName } from '@whoosh/contracts/words';
import type { LiveData } from '../../../live/live-data.ts';
import { useRequest } from '../../../live/use-request.ts';
import { useResource } from '../../../live/use-resource.ts';
import { ErrorAlert, Unloaded } from '../../../parts/bits.tsx';
import { ConfirmButton } from '../../../parts/confirm-button.tsx';

const PATH = '/api/v1/tokens';

export function TokensView({ live }: { live: LiveData }) {
  const [version, setVersion] = useState(0);
  const [value, setValue] = useState('');
  const { data, error: loadError } = useResource<{ items: tokens.TokenView[] }>(live, PATH, version);
  const { isBusy, error, run } = useRequest();
  if (data === undefined) return <Unloaded what="tokens" error={loadError} />;
  const revoke = (request: () => Promise<unknown>) =>
    void run(async () => {
      await request();
      setValue('');
      setVersion((count) => count + 1);
    });
  const submit = (event: Event) => {
    event.preventDefault();
    revoke(() => live.api.post('/api/v1/revoked-tokens', { token: value.trim() }));
  };
  return (
    <div class="values">
      <section class="card">
        <h3>Tokens</h3>
        <p class="hint">
          <code>whoosh token create</code> makes one for some repositories.
        </p>
        {data.items.map(
          ({ id, user, repositories, may_write: mayWrite, expires_at: until, revoked_by: by }) => (
            <p key={id}>
              <b>{user}</b> <code>{id}</code>{' '}
              {repositories && `${mayWrite ? 'writes' : 'reads'} ${repositories.join(', ')}`}
              {by === null
                ? until && `, until ${new Date(until).toLocaleDateString()}. `
                : `, revoked by ${authorName(by)}.`}
              {by === null && (
                <ConfirmButton
                  label="Revoke"
                  question={`Revoke the token of ${user}?`}
                  onConfirm={() => revoke(() => live.api.delete(`${PATH}/${id}`))}
                />
              )}
            </p>
          ),
        )}
        <form onSubmit={submit}>
          <label for="token">A token that is not listed</label>
          <input
            id="token"
            type="password"
            autocomplete="off"
            required
            value={value}
            onInput={(event) => setValue(event.currentTarget.value)}
          />
          <span>
            <button type="submit" disabled={isBusy}>
              Revoke this token
            </button>
          </span>
        </form>
        <ErrorAlert error={error} />
      </section>
    </div>
  );
}
