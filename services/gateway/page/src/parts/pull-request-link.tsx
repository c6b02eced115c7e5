import { type Task } from '../live/views.ts';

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
