import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { isAdmin } from '../../live/rights.ts';
import { Empty, EmptyList } from '../../parts/bits.tsx';
import { FollowWork } from './follow-work.tsx';
import { IssueForm } from './issue-form.tsx';

/** @param issue the part of `followAddress` after the slash */
export function NewWorkView({ live, issue }: { live: LiveData; issue: string | undefined }) {
  const repositories = [...useObservable(live.repositories).values()]
    .filter(({ removed_at: removedAt }) => removedAt === null)
    .toSorted((a, b) => a.full_name.localeCompare(b.full_name));
  const [repositoryId = '', number] = issue?.split('.') ?? [];
  if (number !== undefined) {
    return (
      <section class="new-work">
        <FollowWork live={live} repositoryId={repositoryId} number={Number(number)} />
        <p>
          <a href="#new">Order something else</a> · <a href="#tasks">All tasks</a>
        </p>
      </section>
    );
  }
  if (!isAdmin(live.session.value)) {
    return (
      <Empty title="Only admins can order work here">
        With write access to a repository, you can set the label <code>bzzz-task</code> on an issue in Gitea.
      </Empty>
    );
  }
  if (repositories.length === 0) {
    return (
      <EmptyList live={live} part="repositories" title="No repositories yet">
        Agents work in the repositories that you add. <a href="#repositories">Add a repository</a>
      </EmptyList>
    );
  }
  return <IssueForm live={live} repositories={repositories} />;
}
