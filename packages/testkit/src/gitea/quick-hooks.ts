import { appendFile, chmod, copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';

const HOOKS = ['pre-receive', 'update', 'post-receive', 'proc-receive'];

/** Lets a running Gitea with this data folder use `quick-hook.bash` for all its repositories. */
export async function useQuickHooks(directory: string): Promise<void> {
  const folder = join(directory, 'quick-hooks');
  await mkdir(folder, { recursive: true });
  for (const name of HOOKS) await copyFile(join(import.meta.dirname, 'quick-hook.bash'), join(folder, name));
  // For root, Gitea runs as another user.
  for (const name of ['.', ...HOOKS]) await chmod(join(folder, name), 0o755);
  await appendFile(
    join(directory, 'data/home/.gitconfig'),
    `[core]\n\thooksPath = ${JSON.stringify(folder)}\n`,
  );
}
