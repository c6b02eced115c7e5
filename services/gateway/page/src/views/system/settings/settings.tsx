import { addressOf } from '../../../live/address.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { useObservable } from '../../../live/observable.ts';
import { isAdmin } from '../../../live/rights.ts';
import { CostsView } from './costs.tsx';
import { RepositoriesView } from './repositories.tsx';
import { ReceiversView } from './receivers.tsx';
import { SignInSettings } from './sign-in.tsx';
import { TokensView } from './tokens.tsx';
import { ValuesView } from './values.tsx';

const PAGES = [
  { id: 'repositories', name: 'Repositories', View: RepositoriesView, isForAdmins: false },
  { id: 'sign-in', name: 'Sign-in', View: SignInSettings, isForAdmins: true },
  { id: 'tokens', name: 'Tokens', View: TokensView, isForAdmins: true },
  { id: 'costs', name: 'Budgets and costs', View: CostsView, isForAdmins: false },
  { id: 'values', name: 'Change budgets, agent, keys', View: ValuesView, isForAdmins: true },
  { id: 'messages', name: 'Messages', View: ReceiversView, isForAdmins: true },
];

export function SettingsView({ live, page }: { live: LiveData; page: string | undefined }) {
  const session = useObservable(live.session);
  const offered = PAGES.filter(({ isForAdmins }) => !isForAdmins || isAdmin(session));
  const shown = offered.find(({ id }) => id === page) ?? offered[0];
  return (
    <div class="settings">
      <nav aria-label="Settings">
        {offered.map(({ id, name }) => (
          <a
            key={id}
            href={addressOf('system', 'settings', id)}
            aria-current={id === shown?.id ? 'page' : undefined}
          >
            {name}
          </a>
        ))}
      </nav>
      {shown && <shown.View live={live} />}
    </div>
  );
}
