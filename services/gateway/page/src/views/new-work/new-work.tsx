import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { isAdmin, mayWrite } from '../../live/rights.ts';
import { useParts } from '../../live/use-resource.ts';
import { Empty, EmptyList } from '../../parts/bits.tsx';
import { PageHeader } from '../../parts/page-header.tsx';
import { FollowWork } from './follow-work.tsx';
import { IssueForm } from './issue-form.tsx';

export function NewWorkView({ live, issue }: { live: LiveData; issue: string | undefined }) {
  return (
    <>
      <PageHeader title="New work" />
      {issue === undefined ? <Order live={live} /> : <FollowWork key={issue} live={live} issue={issue} />}
    </>
  );
}

function Order({ live }: { live: LiveData }) {
  useParts(live, 'repositories');
  const session = useObservable(live.session);
  const isLoaded = useObservable(live.loaded).has('repositories');
  const repositories = [...useObservable(live.repositories).values()]
    .filter(({ id, removed_at: removedAt }) => removedAt === null && mayWrite(session, id))
    .toSorted((a, b) => a.full_name.localeCompare(b.full_name));
  if (repositories.length > 0) return <IssueForm live={live} repositories={repositories} />;
  if (isAdmin(session) || !isLoaded || session === undefined) {
    return (
      <EmptyList live={live} part={session ? 'repositories' : 'session'} title="No repositories yet">
        Agents work in the repositories that you add. <a href="#/system/settings">Add a repository</a>
      </EmptyList>
    );
  }
  return (
    <Empty title="You may not start work here">
      It needs write access to a repository. With that, you can also set the label <code>bzzz-task</code> on
      an issue in Gitea.
    </Empty>
  );
}
