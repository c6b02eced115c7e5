import type { taskDetails } from '@whoosh/contracts';
import { plural } from '@whoosh/stdx/words';
import { useState } from 'preact/hooks';
import type { LiveData } from '../../live/live-data.ts';
import { useResource } from '../../live/use-resource.ts';
import { Empty } from '../../parts/bits.tsx';
import { GiteaLink } from './gitea-link.tsx';

type File = taskDetails.DiffFile;

/** Larger files, and all files after this many lines, are folded, because browsers become slow. */
const OPEN_FILE_LINES_MAX = 300;
const OPEN_LINES_MAX = 1_500;
const MARKS: Readonly<Record<string, string>> = { '+': 'plus', '-': 'minus', '\\': 'remark' };

export function Changes({
  live,
  details: { task, evidence },
}: {
  live: LiveData;
  details: taskDetails.TaskDetails;
}) {
  const version = [task.attempt, task.pull_request?.number, task.pull_request?.state, evidence.head].join();
  const { data: diff, error } = useResource<taskDetails.TaskDiff>(
    live,
    `/api/v1/tasks/${task.id}/diff`,
    version,
  );
  const alert = error !== undefined && <span role="alert">{error}</span>;
  if (diff === undefined)
    return <Empty title={alert ? 'Cannot load the changes' : 'Loading the changes …'}>{alert}</Empty>;
  const { files, notices, url, source } = diff;
  if (files.length === 0) return <Empty title="No changes">{notices.join(' ')}</Empty>;
  let lines = 0;
  return (
    <section class="task-diff" aria-label="Changes">
      {alert && <p class="refused">The changes may be out of date: {alert}</p>}
      <p class="actions">
        {plural(files.length, 'file')} {source === 'branch' ? 'on the branch' : 'in the pull request'}
        <Counts files={files} />
        {url !== null && <GiteaLink url={url}>Open in Gitea</GiteaLink>}
      </p>
      {notices.map((notice) => (
        <p key={notice} class="task-warning">
          {notice}
        </p>
      ))}
      {files.map((file) => {
        const own = file.hunks.reduce((sum, hunk) => sum + hunk.lines.length, 0);
        if (own <= OPEN_FILE_LINES_MAX) lines += own;
        return (
          <ChangedFile
            key={`${file.status} ${file.path}`}
            file={file}
            isOpen={own <= OPEN_FILE_LINES_MAX && lines <= OPEN_LINES_MAX}
          />
        );
      })}
    </section>
  );
}

function Counts({ files }: { files: readonly File[] }) {
  const sum = (of: 'additions' | 'deletions') => files.reduce((total, file) => total + file[of], 0);
  if (sum('additions') + sum('deletions') === 0) return null;
  return (
    <span class="task-counts">
      <ins>+{sum('additions')}</ins> <del>−{sum('deletions')}</del>
    </span>
  );
}

function ChangedFile({ file, isOpen }: { file: File; isOpen: boolean }) {
  const [chosen, setChosen] = useState<boolean>();
  const isShown = chosen ?? isOpen;
  const { path, old_path: old, status, mode, hunks } = file;
  const note = file.is_binary
    ? 'Binary file.'
    : file.is_cut
      ? 'Too large to show here.'
      : 'No lines have changed.';
  return (
    <details open={isShown} onToggle={(event) => setChosen(event.currentTarget.open)}>
      <summary>
        <span class="task-path">{old === undefined ? path : `${old} → ${path}`}</span>
        <small>{[status !== 'modified' && status, mode].filter(Boolean).join(', ')}</small>
        <Counts files={[file]} />
      </summary>
      {isShown && hunks.length === 0 && <p class="hint">{note}</p>}
      {isShown && hunks.length > 0 && (
        <table aria-label={`Changes of ${path}`}>
          {hunks.map((hunk) => (
            <Hunk key={hunk.old_start} hunk={hunk} />
          ))}
        </table>
      )}
    </details>
  );
}

function Hunk({ hunk }: { hunk: taskDetails.DiffHunk }) {
  let { old_start: before, new_start: after } = hunk;
  return (
    <tbody>
      {hunk.lines.map((line, index) => {
        const mark = MARKS[line.charAt(0)];
        return (
          <tr key={index} class={mark}>
            <td>{mark === undefined || mark === 'minus' ? before++ : ''}</td>
            <td>{mark === undefined || mark === 'plus' ? after++ : ''}</td>
            <td>{line.replace(/\r$/, '')}</td>
          </tr>
        );
      })}
    </tbody>
  );
}
