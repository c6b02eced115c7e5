import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Mark } from '../parts/mark.tsx';
import { GiteaButton } from './gitea-button.tsx';

interface SheetProps {
  readonly title: string;
  /** Why the person is not signed in. */
  readonly notice?: string | undefined;
  readonly children?: ComponentChildren;
}

export function Sheet({ title, notice, children }: SheetProps) {
  useEffect(() => {
    document.title = title;
  }, [title]);
  return (
    <main class="sign-in">
      <div>
        <Mark />
        <h1>{title}</h1>
        {notice !== undefined && (
          <p class="refused" role="alert">
            {notice}
          </p>
        )}
        {children}
      </div>
    </main>
  );
}

interface SignInProps extends Pick<SheetProps, 'notice'> {
  readonly isChosen: boolean;
  readonly onToken: (token: string) => void;
}

export function SignIn({ notice, isChosen, onToken }: SignInProps) {
  const [token, setToken] = useState('');
  const submit = (event: Event) => {
    event.preventDefault();
    onToken(token.trim());
  };
  return (
    <Sheet title="Sign in to WHOOSH" notice={notice}>
      <p>You will see the work in the repositories that you may read in Gitea.</p>
      <GiteaButton isChosen={isChosen} />
      <form onSubmit={submit}>
        <label for="token">Access token</label>
        <input
          id="token"
          type="password"
          autocomplete="off"
          spellcheck={false}
          required
          pattern="\s*[!-~]+\s*"
          title="A token has no spaces, accents or other special characters."
          value={token}
          onInput={(event) => setToken(event.currentTarget.value)}
          aria-describedby="token-hint"
        />
        <button type="submit">Sign in</button>
        <p id="token-hint" class="hint">
          On the machine of WHOOSH, <code>whoosh link</code> prints a link that signs you in. Or an
          administrator creates a token with <code>whoosh token create</code>. It stays in this tab.
        </p>
      </form>
    </Sheet>
  );
}

/** Asks the person before a command line gets their rights, because somebody else may have sent the link. */
export function CommandLineSignIn({
  digest,
  notice,
}: { readonly digest: string } & Pick<SheetProps, 'notice'>) {
  const title = 'Sign in the command line';
  if (!/^[0-9a-f]{64}$/.test(digest))
    return (
      <Sheet title={title} notice="This link is incomplete. Copy the whole address from your terminal." />
    );
  return (
    <Sheet title={title} notice={notice}>
      <p>
        Continue only if you have just run <code>whoosh login</code> yourself, and it shows this code. The
        command gets all your rights in WHOOSH.
      </p>
      <p class="login-code">{`${digest.slice(0, 4)}-${digest.slice(4, 8)}`.toUpperCase()}</p>
      <GiteaButton digest={digest} />
      <p class="hint">If somebody has sent you this link, close the tab.</p>
    </Sheet>
  );
}
