import type { mergeQueue } from '@whoosh/contracts';
import { type Command } from 'commander';
import { type Context } from '../context.ts';
import { table } from '../domain/table.ts';
import { findRepository } from '../rest/find-entity.ts';
import { type Run } from './command.ts';

const EMPTY = 'The merge queue is empty. `merge: approved` in .whoosh.yaml turns it on.';

export function addQueueCommand(repos: Command, run: Run): void {
  run(repos.command('queue').argument('<owner/name>').description('show its merge queue'), list);
}

async function list({ rest, terminal, print }: Context, [fullName]: readonly string[]): Promise<void> {
  const { id } = await findRepository(rest, fullName);
  const found = await rest.get<{ items: mergeQueue.QueueEntry[] }>(`/api/v1/repositories/${id}/merge-queue`);
  const rows = found.items.map((entry) => [
    entry.base_branch,
    `${entry.position ?? '-'}`,
    `#${entry.pull_request}`,
    entry.state,
    entry.admitted_by,
    entry.reason ?? '',
  ]);
  const heads = ['BASE', 'POSITION', 'PULL', 'STATE', 'APPROVED BY', 'REASON'];
  print(found, rows.length === 0 ? EMPTY : table(heads, rows, terminal));
}
