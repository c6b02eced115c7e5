import { useEffect, useState } from 'preact/hooks';
import { addressOf, type Place, PLACES } from '../live/address.ts';
import { capitalized } from '../live/format.ts';
import type { LiveData } from '../live/live-data.ts';
import { useObservable } from '../live/observable.ts';
import { isAdmin, mayWriteSomewhere } from '../live/rights.ts';
import { Icon } from '../parts/icon.tsx';
import { useKeys } from '../parts/keys.ts';
import { Mark } from '../parts/mark.tsx';
import { pageTitle } from '../parts/page-header.tsx';
import { useInbox } from '../views/inbox/use-inbox.ts';
import { Help } from './help.tsx';
import { useTheme } from './theme.ts';

const CONNECTION_TEXTS = { connecting: 'Connecting', live: 'Live', lost: 'Reconnecting' } as const;

interface NavigationProps {
  readonly live: LiveData;
  readonly place: Place;
  readonly onSignOut: () => void;
}

/** The side bar. On a phone, it is a bar at the top and one at the bottom. */
export function Navigation({ live, place, onSignOut }: NavigationProps) {
  const mayOrder = mayWriteSomewhere(useObservable(live.session));
  const connection = useObservable(live.connection);
  const count = useInbox(live).length;
  const hasProblems = (useObservable(live.health)?.problems.length ?? 0) > 0;
  const hasErrors = useObservable(live.errors).size > 0;
  const isTroubled = hasProblems || hasErrors;
  const title = useObservable(pageTitle) || capitalized(place);
  useEffect(() => {
    document.title = `${count > 0 ? `(${count}) ` : ''}${title} – WHOOSH`;
  }, [count, title]);
  useKeys({
    ...Object.fromEntries(PLACES.map((name, index) => [index + 1, () => open(name)])),
    n: mayOrder ? () => open('new') : undefined,
  });
  return (
    <header class="side">
      <div class="brand">
        <Mark />
        <span class={`link ${connection}`} role="status" title={CONNECTION_TEXTS[connection]}>
          <span class="unseen">{CONNECTION_TEXTS[connection]}</span>
        </span>
      </div>
      {mayOrder && (
        <a class="button new" href="#/new" title="New work (n)">
          <Icon name="plus" />
          <span>New work</span>
        </a>
      )}
      <nav class="places" aria-label="Places">
        {PLACES.map((name) => (
          <a
            key={name}
            href={name === 'system' && isTroubled ? addressOf(name, 'health') : addressOf(name)}
            aria-current={name === place ? 'page' : undefined}
          >
            <Icon name={name} />
            {capitalized(name)}
            {name === 'inbox' && count > 0 && <b class="count">{count}</b>}
            {name === 'system' && isTroubled && <i class="troubled" role="img" aria-label="has problems" />}
          </a>
        ))}
      </nav>
      <Account live={live} onSignOut={onSignOut} />
    </header>
  );
}

function open(place: Place): void {
  location.hash = addressOf(place);
}

function Account({ live, onSignOut }: Omit<NavigationProps, 'place'>) {
  const session = useObservable(live.session);
  const [isHelpShown, setHelpShown] = useState(false);
  const [theme, nextTheme] = useTheme();
  useKeys({ t: nextTheme, '?': () => setHelpShown(true) });
  return (
    <div class="account">
      {session && (
        <p class="person" title={`Signed in as ${session.name}`}>
          <i aria-hidden="true">{session.name.slice(0, 1)}</i>
          <span>{session.name}</span>
          {isAdmin(session) && <small>admin</small>}
        </p>
      )}
      <button
        type="button"
        class="plain"
        onClick={nextTheme}
        title={`Theme: ${theme} (t)`}
        aria-label={`Theme: ${theme}`}
      >
        <Icon name="theme" />
      </button>
      <button
        type="button"
        class="plain keys-button"
        onClick={() => setHelpShown(true)}
        title="Keyboard shortcuts (?)"
        aria-label="Keyboard shortcuts"
      >
        ?
      </button>
      <button type="button" class="plain sign-out" onClick={onSignOut}>
        Sign out
      </button>
      {isHelpShown && <Help onClose={() => setHelpShown(false)} />}
    </div>
  );
}
