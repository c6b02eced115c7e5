import { addressOf } from '../../live/address.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { useParts } from '../../live/use-resource.ts';
import { EmptyList } from '../../parts/bits.tsx';
import { PageHeader } from '../../parts/page-header.tsx';
import { AgentView } from './agents/agent.tsx';
import { AgentsView } from './agents/agents.tsx';
import { BackbeatView } from './backbeat/backbeat.tsx';
import { DeploymentsView } from './deployments/deployments.tsx';
import { HealthView } from './health/health.tsx';
import { SettingsView } from './settings/settings.tsx';
import { UpkeepView } from './upkeep.tsx';

const SECTIONS = {
  agents: 'Agents',
  deployments: 'Deployments',
  backbeat: 'BACKBEAT',
  health: 'Health',
  upkeep: 'Upkeep',
  settings: 'Settings',
} as const;
type Section = keyof typeof SECTIONS;

/** The machinery behind the work, and its settings. */
export function SystemView({ live, path: [wanted, id] }: { live: LiveData; path: readonly string[] }) {
  const session = useObservable(live.session);
  useParts(live, 'version');
  const version = useObservable(live.version);
  const offered = Object.keys(SECTIONS) as Section[];
  const section = offered.find((name) => name === wanted) ?? 'agents';
  return (
    <>
      <PageHeader title="System">{version && <small>Version {version}</small>}</PageHeader>
      <nav class="tabs" aria-label="System">
        {offered.map((name) => (
          <a key={name} href={addressOf('system', name)} aria-current={name === section ? 'page' : undefined}>
            {SECTIONS[name]}
          </a>
        ))}
      </nav>
      <h2 class="unseen">{SECTIONS[section]}</h2>
      {session === undefined ? (
        <EmptyList live={live} part="session" title="">
          {null}
        </EmptyList>
      ) : (
        <SectionView live={live} section={section} id={id} />
      )}
    </>
  );
}

function SectionView({ live, section, id }: { live: LiveData; section: Section; id: string | undefined }) {
  switch (section) {
    case 'agents':
      return id ? <AgentView key={id} live={live} agentId={id} /> : <AgentsView live={live} />;
    case 'deployments':
      return <DeploymentsView live={live} />;
    case 'backbeat':
      return <BackbeatView live={live} />;
    case 'health':
      return <HealthView live={live} />;
    case 'upkeep':
      return <UpkeepView live={live} />;
    case 'settings':
      return <SettingsView live={live} page={id} />;
  }
}
