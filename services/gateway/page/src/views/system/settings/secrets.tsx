import { useCallback, useEffect, useState } from 'preact/hooks';
import type { secrets } from '@whoosh/contracts';
import { type Api, messageOf } from '../../../live/api.ts';
import { type Repository } from '../../../live/views.ts';
import { Ago, ErrorAlert } from '../../../parts/bits.tsx';
import { ConfirmButton } from '../../../parts/confirm-button.tsx';
import { Dialog } from '../../../parts/dialog.tsx';

interface Props {
  readonly api: Api;
  readonly repository: Repository;
  readonly onClose: () => void;
}

/** The names of the secrets of a repository, and the form that stores one. For admins. */
export function SecretsDialog({ api, repository, onClose }: Props) {
  const path = `/api/v1/repositories/${repository.id}/secrets`;
  const [list, setList] = useState<secrets.SecretList>();
  const [result, setResult] = useState({ done: '', error: '' });
  /** Makes a change, reads the list again, and returns whether both have worked. */
  const change = useCallback(
    async (request: Promise<unknown> | undefined, done: string) => {
      try {
        await request;
        setList(await api.get<secrets.SecretList>(path));
        setResult({ done, error: '' });
        return true;
      } catch (cause) {
        setResult({ done: '', error: messageOf(cause) });
        return false;
      }
    },
    [api, path],
  );
  useEffect(() => void change(undefined, ''), [change]);
  return (
    <Dialog title={`Secrets of ${repository.full_name}`} onClose={onClose}>
      <div class="secrets" aria-busy={list === undefined && result.error === ''}>
        <p class="hint">
          Only <code>install</code> on the default branch gets a secret, and only if <code>secrets</code> in{' '}
          <code>.whoosh.yaml</code> names it. A stored value cannot be shown again.
        </p>
        {list?.items.length === 0 && <p>This repository has no secrets.</p>}
        <ul>
          {list?.items.map(({ name, changed_at: changedAt, is_readable: isReadable }) => (
            <li key={name}>
              <span>
                <code>{name}</code>{' '}
                <small>
                  stored <Ago at={changedAt} />
                </small>
                {!isReadable && <small class="refused"> WHOOSH no longer has its key. Store it again.</small>}
              </span>
              <ConfirmButton
                label="Delete"
                question={`Delete ${name}?`}
                onConfirm={() => void change(api.delete(`${path}/${name}`), `${name} is deleted.`)}
              />
            </li>
          ))}
        </ul>
        {list?.change_problem && <p class="reason">{list.change_problem}</p>}
        {list?.change_problem === null && (
          <SecretForm
            onStore={(name, value) => change(api.put(`${path}/${name}`, { value }), `${name} is stored.`)}
          />
        )}
        <p role="status">{result.done}</p>
        <ErrorAlert error={result.error} />
      </div>
    </Dialog>
  );
}

function SecretForm({ onStore }: { onStore: (name: string, value: string) => Promise<boolean> }) {
  const [name, setName] = useState('');
  const [value, setValue] = useState('');
  const [isBusy, setBusy] = useState(false);
  const submit = async (event: Event) => {
    event.preventDefault();
    setBusy(true);
    // One line loses its line end, as in the command `whoosh`.
    if (await onStore(name.trim(), /^([^\n]*)\n*$/.exec(value)?.[1] ?? value)) {
      setName('');
      setValue('');
    }
    setBusy(false);
  };
  return (
    <form onSubmit={(event) => void submit(event)}>
      <label>
        Name
        <input
          type="text"
          required
          pattern="\s*[A-Za-z_]\w*\s*"
          title="Letters, digits and _, and no digit first"
          placeholder="NPM_TOKEN"
          autocomplete="off"
          spellcheck={false}
          value={name}
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </label>
      <label>
        Value
        {/* A password field would remove the line breaks of a key. */}
        <textarea
          required
          rows={2}
          autocomplete="off"
          spellcheck={false}
          value={value}
          onInput={(event) => setValue(event.currentTarget.value)}
        />
      </label>
      <button type="submit" class="primary" disabled={isBusy}>
        {isBusy ? 'Storing …' : 'Store secret'}
      </button>
    </form>
  );
}
