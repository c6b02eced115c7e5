import { taskDetails } from '@whoosh/contracts';
import { type Diff } from '@whoosh/forge';

const { DIFF_BYTES_MAX, DIFF_FILE_BYTES_MAX, DIFF_FILES_MAX } = taskDetails;

/** Makes a diff fit into one message, and says what is left out. */
export function limitDiff({
  files: all,
  hasAllFiles,
}: Diff): Pick<taskDetails.TaskDiff, 'files' | 'notices'> {
  let [left, large, late] = [DIFF_BYTES_MAX, 0, 0];
  const files = all.slice(0, DIFF_FILES_MAX).map((file) => {
    const bytes = file.hunks.length === 0 ? 0 : Buffer.byteLength(JSON.stringify(file.hunks));
    if (bytes <= Math.min(DIFF_FILE_BYTES_MAX, left)) {
      left -= bytes;
      return file;
    }
    if (bytes > DIFF_FILE_BYTES_MAX) large += 1;
    else late += 1;
    return { ...file, hunks: [], is_cut: true };
  });
  const unread = all.slice(0, DIFF_FILES_MAX).filter((file) => file.is_cut).length;
  const leftOut = (count: number, why: string): string[] =>
    count === 0 ? [] : [`The lines of ${count === 1 ? '1 file' : `${count} files`} are left out: ${why}.`];
  const total = hasAllFiles ? ` of ${all.length}` : '';
  const notices = [
    ...(all.length > files.length || !hasAllFiles
      ? [`Only ${files.length}${total} changed files are listed.`]
      : []),
    ...leftOut(large, `the limit for one file is ${DIFF_FILE_BYTES_MAX / 1024} KiB`),
    ...leftOut(late, `the limit for all files is ${DIFF_BYTES_MAX / 1024 / 1024} MiB`),
    ...leftOut(unread, 'the change is too large to read through the API of Gitea'),
  ];
  return { files, notices };
}
