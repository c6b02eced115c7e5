import { createHash } from 'node:crypto';
import { homedir } from 'node:os';
import { join, relative } from 'node:path';
import { repositoryRoot } from '../paths.ts';
import { type DevSettings } from './dev-settings.ts';

/**
 * The checkouts of coding agents. They are outside of this repository, because the tools of agents also read the folders above the
 * checkout. Each run has its own folder, so `make reset` does not delete the checkouts of another run.
 */
export function workDirectory({ directory, env }: Pick<DevSettings, 'directory' | 'env'>): string {
  const given = env['WHOOSH_WORK_DIR'];
  if (given !== undefined && given !== '') return given;
  if (relative(repositoryRoot, directory).startsWith('..')) return join(directory, 'work');
  const name = createHash('sha256').update(directory).digest('hex').slice(0, 12);
  return join(homedir(), '.local/state/whoosh', `dev-${name}`);
}
