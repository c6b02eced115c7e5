import { execFile } from 'node:child_process';
import { rm, rmdir } from 'node:fs/promises';
import { promisify } from 'node:util';

/**
 * Deletes a folder that other programs have filled. It also deletes read-only folders, such as the module cache of Go. Does nothing when
 * the folder is missing. Throws when files belong to another user.
 *
 * @param path absolute
 */
export async function deleteFolder(path: string): Promise<void> {
  const hasFiles = await rmdir(path).catch(({ code }: NodeJS.ErrnoException) => code === 'ENOTEMPTY');
  // For the many files of an install, Node needs several times the processor time of this program.
  if (hasFiles) await promisify(execFile)('/bin/rm', ['-rf', '--', path]).catch(() => undefined);
  const remove = () => rm(path, { recursive: true, force: true });
  try {
    await remove();
  } catch {
    // The second attempt reports what is still wrong.
    await promisify(execFile)('chmod', ['-R', 'u+rwX', path]).catch(() => undefined);
    await remove();
  }
}
