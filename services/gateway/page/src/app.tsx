import { useEffect, useState } from 'preact/hooks';
import { Dashboard } from './dashboard.tsx';
import { Api, messageOf } from './live/api.ts';
import { LiveData } from './live/live-data.ts';
import {
  type Credential,
  forgetCredential,
  keepCredential,
  takeCredential,
  watchOtherTabs,
} from './live/session.ts';
import { endSession, finishSignIn, takeArrival } from './sign-in/gitea-flow.ts';
import { CommandLineSignIn, Sheet, SignIn } from './sign-in/sign-in.tsx';

const SESSION_ENDED =
  'Your sign-in has ended: it has expired, or Gitea no longer allows it. Please sign in again.';
const TOKEN_REJECTED = 'This token is invalid or has expired.';

export function App() {
  const [credential, setCredential] = useState(takeCredential);
  const [arrival, setArrival] = useState(takeArrival);
  const [notice, setNotice] = useState<string>();
  const [commandLineLogin, setCommandLineLogin] = useState<string>();

  const signIn = (given: Credential) => {
    keepCredential(given);
    setNotice(undefined);
    setCredential(given);
  };
  const leave = (given: Credential, reason?: string) => {
    forgetCredential(given);
    setArrival({ kind: 'visit' });
    setNotice(reason);
    setCredential(null);
  };
  const signOut = (given: Credential) => {
    leave(given);
    if (!given.isSession) return;
    endSession(given.token).catch((cause: unknown) =>
      setNotice(
        `This browser is signed out, but WHOOSH could not end the sign-in. ${messageOf(cause)} To end it, revoke WHOOSH in Gitea, under Settings → Applications.`,
      ),
    );
  };

  useEffect(() => watchOtherTabs(() => setCredential(takeCredential())), []);
  useEffect(() => {
    if (arrival.kind !== 'response') return;
    finishSignIn(arrival.query)
      .then(({ login, token }) =>
        token === null ? setCommandLineLogin(login) : signIn({ token, isSession: true }),
      )
      .catch((cause: unknown) => setNotice(messageOf(cause)))
      .finally(() => setArrival(takeArrival()));
  }, []);

  if (commandLineLogin !== undefined)
    return (
      <Sheet title="The command line is signed in">
        <p>It works as {commandLineLogin} now. You can close this tab.</p>
      </Sheet>
    );
  if (arrival.kind === 'response') return <Sheet title="Signing in …" />;
  if (arrival.kind === 'login') return <CommandLineSignIn digest={arrival.digest} notice={notice} />;
  if (credential === null) {
    const onToken = (token: string) => signIn({ token, isSession: false });
    return <SignIn notice={notice} isChosen={arrival.kind === 'start'} onToken={onToken} />;
  }
  return (
    <SignedIn
      key={credential.token}
      token={credential.token}
      onRejected={() => leave(credential, credential.isSession ? SESSION_ENDED : TOKEN_REJECTED)}
      onSignOut={() => signOut(credential)}
    />
  );
}

interface SignedInProps {
  readonly token: string;
  readonly onRejected: () => void;
  readonly onSignOut: () => void;
}

function SignedIn({ token, onRejected, onSignOut }: SignedInProps) {
  const [live, setLive] = useState<LiveData | null>(null);
  useEffect(() => {
    let isOpen = true;
    // A request that was under way during the sign-out is rejected too.
    const onUnauthorized = () => void (isOpen && onRejected());
    const opened = new LiveData(new Api(token, onUnauthorized), onUnauthorized);
    opened.open();
    setLive(opened);
    return () => {
      isOpen = false;
      opened.close();
    };
  }, [token]);
  return live && <Dashboard live={live} onSignOut={onSignOut} />;
}
