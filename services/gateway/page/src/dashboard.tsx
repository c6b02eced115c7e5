import { useCallback, useEffect, useState } from 'preact/hooks';
import { countsOf } from './live/counts.ts';
import { useObservable } from './live/observable.ts';
import { bearerOf } from './live/session.ts';
import type { LiveData, Part } from './live/live-data.ts';
import { BeatBand } from './parts/beat-band.tsx';
import { Help } from './parts/help.tsx';
import { Mark } from './parts/mark.tsx';
import { useTheme } from './parts/theme.ts';
import { Trouble } from './parts/trouble.tsx';
import { AgentView } from './views/agent/agent.tsx';
import { AttentionView } from './views/attention/attention-view.tsx';
import { useAttention, useIsWorkLoading } from './views/attention/use-attention.ts';
import { AgentsView } from './views/agents.tsx';
import { BackbeatView } from './views/backbeat/backbeat.tsx';
import { CostsView } from './views/costs.tsx';
import { CouncilsView } from './views/councils.tsx';
import { DeploymentsView } from './views/deployments.tsx';
import { RepositoriesView } from './views/gitea/repositories.tsx';
import { NewWorkView } from './views/new-work/new-work.tsx';
import { NowView } from './views/now.tsx';
import { TasksView } from './views/tasks.tsx';
import { TeamsView } from './views/teams.tsx';

const VIEWS = [
  'now',
  'attention',
  'councils',
  'teams',
  'tasks',
  'agents',
  'deployments',
  'costs',
  'backbeat',
  'repositories',
] as const;
/** `new` has a button instead of a tab. */
export type ViewName = (typeof VIEWS)[number] | 'new';

const CONNECTION_TEXTS = { connecting: 'connecting', live: 'live', lost: 'reconnecting' } as const;

/** The part that the count on a tab comes from. */
const PARTS: Partial<Record<ViewName, Part>> = {
  councils: 'councils',
  teams: 'teams',
  tasks: 'tasks',
  agents: 'agents',
  deployments: 'deployments',
};

/** The names of the other views are their titles. */
const TITLES: Partial<Record<ViewName, string>> = { backbeat: 'BACKBEAT', new: 'new work' };

interface Place {
  readonly view: ViewName;
  /** What the view shows: the agent in `#/agents/<id>`, or the issue in `#new/<issue>`. */
  readonly id: string | undefined;
}

function placeOfAddress(): Place {
  const [named = '', id] = location.hash.replace(/^#\/?/, '').split('/');
  const view = [...VIEWS, 'new' as const].find((name) => name === named) ?? 'now';
  // Some programs encode the colon of an id.
  return { view, id: id ? id.replaceAll('%3A', ':') : undefined };
}

export function Dashboard({ live, onSignOut }: { live: LiveData; onSignOut: () => void }) {
  const [{ view, id }, setPlace] = useState(placeOfAddress);
  const [help, setHelp] = useState(false);
  const showHelp = useCallback(() => setHelp(true), []);
  const [theme, nextTheme] = useTheme();
  const connection = useObservable(live.connection);
  const version = useObservable(live.version);
  const counts = useCounts(live);
  const bearer = bearerOf(live.api.token);

  useEffect(() => {
    const onHash = () => setPlace(placeOfAddress());
    addEventListener('hashchange', onHash);
    return () => removeEventListener('hashchange', onHash);
  }, []);
  useEffect(() => {
    // On a narrow screen the tabs scroll. Scroll to the selected one.
    document.title = `${TITLES[view] ?? view} – WHOOSH`;
    document.querySelector('.tabs [aria-current]')?.scrollIntoView({ inline: 'center', block: 'nearest' });
  }, [view]);
  useKeys(nextTheme, showHelp);

  return (
    <>
      <a class="skip" href="#view">
        Skip to the content
      </a>
      <header class="top">
        <h1>
          <Mark />
        </h1>
        <span class="version">{version && `v${version}`}</span>
        <span class={`link ${connection}`} role="status">
          <span>{CONNECTION_TEXTS[connection]}</span>
        </span>
        <span class="grow" />
        {bearer.role === 'admin' && (
          <a class="new" href="#new" title="New work (n)" aria-current={view === 'new' ? 'page' : undefined}>
            New work
          </a>
        )}
        <span class="bearer" title="Signed in as">
          {bearer.name}
          <small>{bearer.role}</small>
        </span>
        <button
          type="button"
          class="plain"
          onClick={nextTheme}
          title={`Theme: ${theme} (t)`}
          aria-label={`Theme: ${theme}`}
        >
          <ThemeGlyph />
        </button>
        <button
          type="button"
          class="plain keys-button"
          onClick={showHelp}
          title="Keyboard shortcuts (?)"
          aria-label="Keyboard shortcuts"
        >
          ?
        </button>
        <button type="button" class="plain" onClick={onSignOut}>
          Sign out
        </button>
      </header>
      <BeatBand live={live} />
      <Trouble live={live} />
      <nav class="tabs" aria-label="Views">
        {VIEWS.map((name, index) => (
          <a
            key={name}
            href={`#/${name}`}
            aria-current={name === view ? 'page' : undefined}
            title={`${index + 1}`}
          >
            {TITLES[name] ?? name}
            <Count live={live} view={name} count={counts[name]} />
          </a>
        ))}
      </nav>
      <main id="view" data-view={view} tabIndex={-1}>
        <h2 class="unseen">{TITLES[view] ?? view}</h2>
        <View name={view} id={id} live={live} />
      </main>
      {help && <Help onClose={() => setHelp(false)} />}
    </>
  );
}

function useKeys(nextTheme: () => void, showHelp: () => void): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event)) return;
      const chosen = VIEWS[Number(event.key) - 1];
      if (chosen) location.hash = chosen;
      else if (event.key === 'n') location.hash = 'new';
      else if (event.key === 't') nextTheme();
      else if (event.key === '?') showHelp();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [nextTheme, showHelp]);
}

function View({ name, id, live }: { name: ViewName; id: string | undefined; live: LiveData }) {
  switch (name) {
    case 'councils':
      return <CouncilsView live={live} />;
    case 'teams':
      return <TeamsView live={live} />;
    case 'tasks':
      return <TasksView live={live} />;
    case 'agents':
      return id === undefined ? <AgentsView live={live} /> : <AgentView key={id} live={live} agentId={id} />;
    case 'deployments':
      return <DeploymentsView live={live} />;
    case 'costs':
      return <CostsView live={live} />;
    case 'backbeat':
      return <BackbeatView live={live} />;
    case 'attention':
      return <AttentionView live={live} />;
    case 'repositories':
      return <RepositoriesView live={live} />;
    case 'new':
      return <NewWorkView live={live} issue={id} />;
    case 'now':
      return <NowView live={live} />;
  }
}

function useCounts(live: LiveData): Partial<Record<ViewName, number>> {
  const attention = useAttention(live).length;
  const isLoading = useIsWorkLoading(live);
  const active = Object.entries(countsOf(live)).map(([view, count]) => [view, count.active] as const);
  return { ...Object.fromEntries(active), ...((attention > 0 || !isLoading) && { attention }) };
}

/** The number on a tab. `!` means that the list could not be loaded, so the page does not show a wrong 0. */
function Count({ live, view, count }: { live: LiveData; view: ViewName; count: number | undefined }) {
  const part = PARTS[view];
  const loaded = useObservable(live.loaded);
  const isLoaded = part === undefined || loaded.has(part);
  const error = useObservable(live.errors).get(part ?? 'health');
  if (!isLoaded && error !== undefined) {
    return (
      <b class="alarm" title={error}>
        !
      </b>
    );
  }
  if (!isLoaded || count === undefined) return null;
  return <b class={view === 'attention' && count > 0 ? 'alarm' : ''}>{count}</b>;
}

function isTyping(event: KeyboardEvent): boolean {
  return (
    event.target instanceof HTMLElement && event.target.closest('input, textarea, select, dialog') !== null
  );
}

function ThemeGlyph() {
  return (
    <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
      <circle cx="8" cy="8" r="6" fill="none" stroke="currentColor" stroke-width="1.5" />
      <path d="M8 2a6 6 0 0 1 0 12z" fill="currentColor" />
    </svg>
  );
}
