import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Page } from '../../live/api.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { isAdmin, mayWriteSomewhere, readsAll } from '../../live/rights.ts';
import { useResource } from '../../live/use-resource.ts';
import { type Agent } from '../../live/views.ts';
import { Empty, EmptyList, LinkButton, Unloaded } from '../../parts/bits.tsx';
import { Icon } from '../../parts/icon.tsx';
import { AddRepository } from '../system/settings/add-repository.tsx';
import { Connection } from '../system/settings/connection.tsx';
import { AvailableRepositories } from '../system/settings/repositories.tsx';

/** Leads the admin of a new installation to the first work. Later, it says that nothing needs the person. */
export function FirstSteps({ live, isInboxEmpty }: { live: LiveData; isInboxEmpty: boolean }) {
  const session = useObservable(live.session);
  const loaded = useObservable(live.loaded);
  const added = [...useObservable(live.repositories).values()].filter(({ removed_at: at }) => at === null);
  const hasOpenTask = useObservable(live.tasks).size > 0;
  const mayBeNew = isAdmin(session) && !hasOpenTask;
  const anyTask = useResource<Page<unknown>>(live, mayBeNew ? '/api/v1/tasks?limit=1' : undefined);
  if (mayBeNew && loaded.has('repositories') && (added.length === 0 || anyTask.data?.items.length === 0))
    return <Steps live={live} repositories={added.map(({ full_name: name }) => name)} />;
  if (!isInboxEmpty) return null;
  if (mayBeNew && !loaded.has('repositories'))
    return (
      <EmptyList live={live} part="repositories" title="">
        {null}
      </EmptyList>
    );
  if (mayBeNew && !anyTask.data && !anyTask.error) return <Unloaded what="tasks" error={undefined} />;
  if (session?.repositories?.length === 0) {
    return (
      <Empty title="No repository for you yet">
        WHOOSH works in none of the repositories that you may read. Ask an admin to add one.
      </Empty>
    );
  }
  return (
    <Empty title="Nothing needs you">
      {mayWriteSomewhere(session) || readsAll(session)
        ? 'Questions of agents, pull requests to review and work that has failed appear here.'
        : 'The inbox covers the repositories that you may write to. You have read access only.'}
    </Empty>
  );
}

function Steps({ live, repositories }: { live: LiveData; repositories: readonly string[] }) {
  const [isConnected, setConnected] = useState(false);
  const hasRepository = repositories.length > 0;
  const profiles = useResource<Page<Agent>>(live, '/api/v1/agents?source=profile&status=online');
  const agents = profiles.data?.items.map(({ name }) => name) ?? [];
  return (
    <section class="first-steps">
      <h2>Four steps to the first pull request</h2>
      <ol>
        <Step name="Connect Gitea" done={isConnected || hasRepository ? 'Connected' : ''}>
          <Connection
            live={live}
            onView={({ source, checks }) =>
              setConnected(source !== 'none' && checks.every(({ problem }) => problem === null))
            }
            onChange={() => undefined}
          />
        </Step>
        <Step name="Choose a coding agent" done={agents.join(', ')}>
          {profiles.error && <p class="refused">Cannot load the agents: {profiles.error}</p>}
          {profiles.data && (
            <p>
              No coding agent is configured. Start WHOOSH again with one, for example with{' '}
              <code>whoosh up --agent claude</code>, or set <code>WHOOSH_AGENT</code> on a server.
            </p>
          )}
        </Step>
        <Step name="Add a repository" done={repositories.slice(0, 3).join(', ')}>
          {isConnected && <AvailableRepositories live={live} present={0} />}
          {isConnected && <AddRepository live={live} />}
        </Step>
        <Step name="Give agents their first work" done="">
          {hasRepository && (
            <>
              <p>
                Describe it here, or set the label <code>bzzz-task</code> on an issue in Gitea.
              </p>
              <div class="actions">
                <LinkButton href="#/new" isPrimary>
                  Describe the work
                </LinkButton>
              </div>
            </>
          )}
        </Step>
      </ol>
    </section>
  );
}

/** @param done what the step has led to. Empty while it is open */
function Step({ name, done, children }: { name: string; done: string; children: ComponentChildren }) {
  return (
    <li class={done ? 'done' : ''}>
      <i aria-hidden="true">{done && <Icon name="check" />}</i>
      <div class="stack">
        <h3>
          {name} {done && <span class="unseen">is done:</span>} <small>{done}</small>
        </h3>
        {!done && children}
      </div>
    </li>
  );
}
