import { join } from 'node:path';
import { type work } from '@whoosh/contracts';
import { RestError } from '@whoosh/deployed-agent';
import { ALL_COMMENTS_FILE, fileNameOf, type IssueFile } from '../prompts/issue-files.ts';
import { type Round } from './round.ts';

/** Saves the files of the issue outside of the checkout, so that they are never committed. */
export async function saveAttachments(round: Round): Promise<readonly IssueFile[]> {
  const { task, folder } = round;
  const { files } = round.isolation;
  await files.remove(folder.attachments);
  await files.makeFolder(folder.attachments);
  const saved: IssueFile[] = [];
  if (task.all_comments !== undefined)
    saved.push({ path: await saveFile(round, ALL_COMMENTS_FILE, task.all_comments) });
  for (const { number, text } of task.linked ?? [])
    saved.push({
      path: await saveFile(round, `linked-${number}.md`, text),
      about: `#${number}, which the task names`,
    });
  for (const { attempt, diff } of task.earlier_attempts ?? [])
    if (diff !== undefined)
      saved.push({
        path: await saveFile(round, `attempt-${attempt}.diff`, diff),
        about: `the changes of attempt ${attempt}`,
      });
  for (const attachment of task.attachments ?? []) saved.push(await saveAttachment(round, attachment));
  return saved;
}

export async function saveAttachment(round: Round, attachment: work.Attachment): Promise<IssueFile> {
  const { readAttachment, signal, log } = round;
  try {
    return { path: await saveFile(round, fileNameOf(attachment), await readAttachment(attachment.id)) };
  } catch (cause) {
    if (signal.aborted || !(cause instanceof RestError)) throw cause;
    log.warn({ err: cause, attachment: attachment.id }, 'attachment not read');
    return { name: attachment.name, problem: cause.message };
  }
}

/** Returns the path. The agent can have changed the folder, so this replaces a link instead of following it. */
export async function saveFile(
  { folder, isolation: { files } }: Round,
  name: string,
  content: string | Uint8Array,
): Promise<string> {
  const path = join(folder.attachments, name);
  await files.remove(path);
  await files.write(path, content, { mode: 0o600, flag: 'wx' });
  return path;
}
