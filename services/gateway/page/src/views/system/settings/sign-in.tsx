import { useEffect, useState } from 'preact/hooks';
import type { signIn } from '@whoosh/contracts';
import { messageOf } from '../../../live/api.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { ownAddress } from '../../../sign-in/gitea-flow.ts';

type View = signIn.SignInSettings;

const PATH = '/api/v1/sign-in/settings';

/** Shows whether people can sign in with Gitea, and lets an administrator enter what is missing. */
export function SignInSettings({ live }: { live: LiveData }) {
  const [view, setView] = useState<View>();
  const [outcome, setOutcome] = useState<{ readonly text: string; readonly isError: boolean }>();
  const run = (request: Promise<View>, success: string) =>
    request.then(
      (found) => {
        setView(found);
        setOutcome({ text: success, isError: false });
      },
      (cause: unknown) => setOutcome({ text: messageOf(cause), isError: true }),
    );
  useEffect(() => void run(live.api.get<View>(PATH), ''), [live]);
  const save = (change: object) => {
    setOutcome({ text: 'Checking …', isError: false });
    void run(live.api.put<View>(PATH, change), 'Saved.');
  };
  return (
    <section class="card connection sign-in-settings">
      <header>
        <h3>Sign in with Gitea</h3>
      </header>
      {view && (
        <ul class="checks">
          <li class={view.problem === null ? 'ok' : 'problem'}>
            {view.problem ?? `People can sign in at ${view.address}`}
          </li>
          <li>
            Administrators: those of Gitea{view.administrators.map((login) => `, ${login}`)}. The setting{' '}
            <code>WHOOSH_SIGN_IN_ADMINS</code> adds logins.
          </li>
          {view.warning !== undefined && <li class="problem">{view.warning}</li>}
        </ul>
      )}
      {view?.is_enabled && <Form view={view} onSave={save} />}
      <p class={outcome?.isError ? 'refused' : 'hint'} role={outcome?.isError ? 'alert' : 'status'}>
        {outcome?.text ?? 'Checking …'}
      </p>
    </section>
  );
}

function Form({ view, onSave }: { view: View; onSave: (change: object) => void }) {
  const storedId = view.is_automatic ? '' : (view.client_id ?? '');
  const [address, setAddress] = useState(view.address ?? ownAddress());
  const [clientId, setClientId] = useState(storedId);
  const [secret, setSecret] = useState('');
  const submit = (event: Event) => {
    event.preventDefault();
    const [id, givenSecret] = [clientId.trim(), secret.trim()];
    onSave({
      ...(address.trim() !== view.address && { address: address.trim() }),
      ...((id !== storedId || givenSecret !== '') && { client_id: id || null }),
      ...(givenSecret !== '' && { client_secret: givenSecret }),
    });
  };
  return (
    <form onSubmit={submit}>
      <label>
        Address of this page, and redirect URI in Gitea
        <input
          type="url"
          required
          value={address}
          onInput={(event) => setAddress(event.currentTarget.value)}
        />
      </label>
      <label>
        Client ID of the OAuth2 application
        <input
          spellcheck={false}
          placeholder={view.is_automatic ? "Not needed: WHOOSH's user has one" : ''}
          value={clientId}
          onInput={(event) => setClientId(event.currentTarget.value)}
        />
      </label>
      <label>
        Client secret, only for a confidential application
        <input
          type="password"
          autocomplete="off"
          value={secret}
          onInput={(event) => setSecret(event.currentTarget.value)}
        />
      </label>
      <button type="submit" class="primary">
        Save
      </button>
    </form>
  );
}
