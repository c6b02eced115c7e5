import { randomUUID } from 'node:crypto';
import type { repositories } from '@whoosh/contracts';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { table } from '../domain/table.ts';
import { words } from '../domain/words.ts';
import { findRepository } from '../rest/find-entity.ts';
import { type Run } from './command.ts';
import { addQueueCommand } from './merge-queue.ts';
import { addSecretCommands } from './secrets.ts';
import { addSetupCommand } from './setup.ts';

type Repository = repositories.RepositoryView;

const LIST_MAX = 1_000;
const SCAN_EVERY_MS = 2_000;
const PATH = '/api/v1/repositories';

export function addRepositoryCommands(program: Command, run: Run): void {
  const group = program.command('repos').description('list, add, set up and remove repositories');
  run(
    group.command('list', { isDefault: true }).description('list the repositories that WHOOSH watches'),
    list,
  );
  const name = '<owner/name>';
  run(
    group.command('add').argument(name).description('watch a repository, and wait for its first scan'),
    add,
  );
  run(
    group.command('remove').argument(name).description('watch it no longer, and delete its secrets'),
    async (context, [full]) => {
      const { id, full_name: removed } = await findRepository(context.rest, full);
      context.print(
        await context.rest.send('DELETE', `${PATH}/${id}`),
        `WHOOSH no longer watches ${removed}.`,
      );
    },
  );
  run(group.command('scan').argument(name).description('read all issues again'), async (context, [full]) => {
    const { id } = await findRepository(context.rest, full);
    await context.rest.send('POST', `${PATH}/${id}/sync`, { full: true });
    await waitForScan(context, id);
  });
  addSetupCommand(group, run);
  addSecretCommands(group, run);
  addQueueCommand(group, run);
}

async function list({ rest, terminal, print }: Context): Promise<void> {
  const items = await rest.list<Repository>(PATH, { limit: LIST_MAX });
  const rows = items
    .filter(({ removed_at: removedAt }) => removedAt === null)
    .map((one) => [one.full_name, words(one.sync_status), one.webhook, one.sync_error ?? one.url]);
  const empty = 'There is none yet. Add one with `whoosh repos add OWNER/NAME`.';
  print(
    items,
    rows.length === 0 ? empty : table(['REPOSITORY', 'STATE', 'WEBHOOK', 'ADDRESS'], rows, terminal),
  );
}

async function add(context: Context, [fullName = '']: readonly string[]): Promise<void> {
  const { id } = await context.rest.send<Repository>('POST', PATH, { full_name: fullName }, randomUUID());
  await waitForScan(context, id);
}

export function warnOfObstacle(
  terminal: Context['terminal'],
  { full_name: name, obstacle }: Repository,
): void {
  if (obstacle) terminal.writeError(`Warning: no work can start in ${name}. ${obstacle}`);
}

/** Prints the progress of a scan until it has ended. */
async function waitForScan({ rest, terminal, wait, print }: Context, id: string): Promise<void> {
  for (let before = -1; ;) {
    const repository = await rest.get<Repository>(`${PATH}/${id}`);
    const { full_name: name, scan, sync_status: status, sync_error: error } = repository;
    if (status === 'error')
      throw new CliError(EXIT.failed, `${name} cannot be read: ${error ?? 'unknown reason'}`);
    if (scan === null && status === 'active') {
      const next = repository.obstacle ? '' : ` Create a task with \`whoosh task new TITLE --repo ${name}\`.`;
      print(repository, `WHOOSH watches ${name}.${next}`);
      warnOfObstacle(terminal, repository);
      for (const warning of repository.warnings ?? []) terminal.writeError(`Warning: ${warning}`);
      return;
    }
    const read = scan?.issues_read ?? 0;
    if (read !== before)
      terminal.writeError(
        `  … reading issues: ${read}${scan?.issues_total ? ` of ${scan.issues_total}` : ''}`,
      );
    before = read;
    await wait(SCAN_EVERY_MS);
  }
}
