import type { Task } from '../../live/live-data.ts';

/** The issue of a task, with a link if Gitea gave one. */
export function IssueLink({ task }: { task: Task }) {
  return (
    <>
      {task.number !== null && <span class="number">#{task.number}</span>}
      {!task.url?.startsWith('http') ? (
        task.title
      ) : (
        <a href={task.url} rel="noreferrer noopener" target="_blank">
          {task.title}
        </a>
      )}
    </>
  );
}

export function PullRequestLink({ number, url, state }: NonNullable<Task['pull_request']>) {
  return (
    <small>
      {' '}
      <a href={url} rel="noreferrer noopener" target="_blank">
        pull request #{number}
      </a>{' '}
      {state}
    </small>
  );
}
