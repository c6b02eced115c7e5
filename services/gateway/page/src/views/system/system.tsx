import { addressOf } from '../../live/address.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { readsAll } from '../../live/rights.ts';
import { PageHeader } from '../../parts/page-header.tsx';
import { AgentView } from './agents/agent.tsx';
import { AgentsView } from './agents/agents.tsx';
import { BackbeatView } from './backbeat/backbeat.tsx';
import { DeploymentsView } from './deployments/deployments.tsx';
import { SettingsView } from './settings/settings.tsx';

const SECTIONS = {
  agents: 'Agents',
  deployments: 'Deployments',
  backbeat: 'BACKBEAT',
  settings: 'Settings',
} as const;
type Section = keyof typeof SECTIONS;

/** The machinery behind the work, and its settings. */
export function SystemView({ live, path: [wanted, id] }: { live: LiveData; path: readonly string[] }) {
  const session = useObservable(live.session);
  const version = useObservable(live.version);
  const offered = (Object.keys(SECTIONS) as Section[]).filter(
    (name) => readsAll(session) || name === 'settings',
  );
  const section = offered.find((name) => name === wanted) ?? offered[0];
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
      {section === 'agents' &&
        (id ? <AgentView key={id} live={live} agentId={id} /> : <AgentsView live={live} />)}
      {section === 'deployments' && <DeploymentsView live={live} />}
      {section === 'backbeat' && <BackbeatView live={live} />}
      {section === 'settings' && <SettingsView live={live} page={id} />}
    </>
  );
}
