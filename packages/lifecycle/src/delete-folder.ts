import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { promisify } from 'node:util';

/**
 * Deletes a folder that other programs have filled. It also deletes read-only folders, such as the module cache of Go. Does nothing when
 * the folder is missing. Throws when files belong to another user.
 *
 * @param path absolute
 */
export async function deleteFolder(path: string): Promise<void> {
  const remove = () => rm(path, { recursive: true, force: true });
  try {
    await remove();
  } catch {
    // The second attempt reports what is still wrong.
    await promisify(execFile)('chmod', ['-R', 'u+rwX', path]).catch(() => undefined);
    await remove();
  }
}
