import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, relative } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { type DevSettings } from './dev-settings.ts';

/**
 * The checkouts of coding agents. They are outside of this repository, because the tools of agents also read the folders above the
 * checkout. Each run has its own folder, so `make reset` does not delete the checkouts of another run.
 */
export function workDirectory({ directory, env }: Pick<DevSettings, 'directory' | 'env'>): string {
  const given = env['WHOOSH_WORK_DIR'];
  if (given !== undefined && given !== '') return given;
  // An installed `whoosh` can also use the `.whoosh` of a checkout.
  const isInCheckout =
    !relative(repositoryRoot, directory).startsWith('..') || existsSync(join(directory, '..', '.git'));
  if (!isInCheckout) return join(directory, 'work');
  const name = createHash('sha256').update(directory).digest('hex').slice(0, 12);
  return join(homedir(), '.local/state/whoosh', `dev-${name}`);
}
