import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { Navigation } from './frame/navigation.tsx';
import { Trouble } from './frame/trouble.tsx';
import { type Address, addressOf, formatAddress, parseAddress } from './live/address.ts';
import type { LiveData } from './live/live-data.ts';
import { useObservable } from './live/observable.ts';
import { replaceAddress, useAddress } from './live/use-address.ts';
import { InboxView } from './views/inbox/inbox.tsx';
import { InsightsView } from './views/insights/insights-view.tsx';
import { NewWorkView } from './views/new-work/new-work.tsx';
import { ProjectPage } from './views/projects/project-page.tsx';
import { ProjectsView } from './views/projects/projects.tsx';
import { SystemView } from './views/system/system.tsx';
import { TaskPage } from './views/tasks/task-page.tsx';
import { TasksView } from './views/tasks/tasks-view.tsx';

export function Dashboard({ live, onSignOut }: { live: LiveData; onSignOut: () => void }) {
  const address = useAddress();
  const main = useRef<HTMLElement>(null);
  const page = addressOf(address.place, ...address.path);
  // An old address becomes the present one, so that people copy that.
  useLayoutEffect(() => replaceAddress(formatAddress(parseAddress(location.hash))), [address]);
  useEffect(() => {
    scrollTo(0, 0);
    // The link that had the focus may be gone with its page.
    if (document.activeElement === document.body && main.current?.dataset['seen']) main.current.focus();
    main.current?.setAttribute('data-seen', 'true');
  }, [page]);
  const skip = (event: Event) => {
    event.preventDefault();
    main.current?.focus();
  };
  return (
    <div class="frame">
      <a class="skip" href="#view" onClick={skip}>
        Skip to the content
      </a>
      <Navigation live={live} place={address.place} onSignOut={onSignOut} />
      <div class="content">
        <Trouble live={live} />
        <main ref={main} id="view" data-view={address.place} tabIndex={-1}>
          <View live={live} address={address} />
        </main>
      </div>
    </div>
  );
}

function View({ live, address: { place, path } }: { live: LiveData; address: Address }) {
  useObservable(live.session);
  const [id] = path;
  switch (place) {
    case 'inbox':
      return <InboxView live={live} />;
    case 'projects':
      return id === undefined ? <ProjectsView live={live} /> : <ProjectPage key={id} live={live} id={id} />;
    case 'tasks':
      return id === undefined ? <TasksView live={live} /> : <TaskPage key={id} live={live} id={id} />;
    case 'insights':
      return <InsightsView live={live} />;
    case 'system':
      return <SystemView live={live} path={path} />;
    case 'new':
      return <NewWorkView live={live} issue={id} />;
  }
}
