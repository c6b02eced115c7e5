/** `whoosh explain` and `whoosh dead-letters`: what happened, and what could not be handled. */
import type { gateway, history, tasks } from '@whoosh/contracts';
import { type Command } from 'commander';
import { type Context } from '../context.ts';
import { historyLines } from '../domain/history-text.ts';
import { table } from '../domain/table.ts';
import { holdOf } from '../domain/task-state.ts';
import { findEntityId } from '../rest/find-entity.ts';
import { type Run } from './command.ts';

const LETTERS = '/api/v1/dead-letters';

export function addHistoryCommands(program: Command, run: Run): void {
  const explain = program.command('explain').argument('<issue, agent or id>');
  explain.description('tell the history of a task, council, team, agent, deployment or repository');
  explain.option('--limit <number>', 'how many changes, the newest ones', '200');
  run(explain, explainEntity);

  const letters = program
    .command('dead-letters')
    .description('list, repeat and delete messages that could not be handled');
  const list = letters
    .command('list', { isDefault: true })
    .description('list them, newest first')
    .option('--limit <number>', 'how many', '20');
  run<{ limit: string }>(list, async ({ rest, terminal, print }, _args, { limit }) => {
    const items = await rest.list<gateway.DeadLetter>(LETTERS, { limit: Number(limit) });
    const rows = items.map(({ id, consumer, event_type: type, subject, reason }) => [
      String(id),
      consumer,
      type ?? subject,
      reason,
    ]);
    print(
      items,
      items.length === 0 ? 'There is none.' : table(['ID', 'CONSUMER', 'MESSAGE', 'REASON'], rows, terminal),
    );
  });
  run(
    letters.command('replay').argument('<id>').description('send it to its consumer again'),
    async ({ rest, print }, [id = '']) =>
      print(
        await rest.send('POST', `${LETTERS}/${encodeURIComponent(id)}/replay`),
        `Sent message ${id} to its consumer again.`,
      ),
  );
  run(
    letters.command('delete').argument('<id>').description('delete it permanently'),
    async ({ rest, print }, [id = '']) =>
      print(await rest.send('DELETE', `${LETTERS}/${encodeURIComponent(id)}`), `Deleted message ${id}.`),
  );
}

async function explainEntity(
  { rest, terminal, print }: Context,
  [name = '']: readonly string[],
  { limit }: { readonly limit: string },
): Promise<void> {
  const id = await findEntityId(rest, name);
  const items = await rest.list<history.HistoryEntry>(`/api/v1/history/${id}`, { limit: Number(limit) });
  const isTask = items.some((entry) => entry.id === id && entry.entity === 'task');
  const hold = isTask ? holdOf(await rest.get<tasks.TaskView>(`/api/v1/tasks/${id}`)) : undefined;
  print(items, [...historyLines()(items), ...(hold === undefined ? [] : ['', hold])].join('\n'));
  if (items.length === Number(limit)) terminal.writeError(`Older changes: --limit ${2 * items.length}`);
}
