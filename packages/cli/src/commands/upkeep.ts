import type { upkeep } from '@whoosh/contracts';
import { type Command } from 'commander';
import { type Context } from '../context.ts';
import { upkeepText } from '../domain/upkeep-text.ts';
import { findRepository } from '../rest/find-entity.ts';
import { type Run } from './command.ts';

const ACTIONS: Readonly<Record<upkeep.Action, readonly [description: string, done: string]>> = {
  run: ['run a source once, now', 'runs as soon as its limits allow it'],
  pause: ['start no more work of a source', 'is paused. Work that has begun goes on'],
  resume: ['end the pause of a source', 'is on'],
};

export function addUpkeepCommands(program: Command, run: Run): void {
  const group = program
    .command('upkeep')
    .description('show and control the work that WHOOSH starts by itself');
  run(
    group
      .command('list', { isDefault: true })
      .argument('[owner/name]')
      .description('show each source with its last and next run'),
    list,
  );
  for (const [action, [description, done]] of Object.entries(ACTIONS))
    run(
      group.command(action).argument('<owner/name>').argument('<source>').description(description),
      async ({ rest, print }, [fullName, source]) => {
        const { id, full_name: name } = await findRepository(rest, fullName);
        const path = `/api/v1/repositories/${id}/upkeep`;
        const view = await rest.send<upkeep.SourceView>('POST', path, { source, action });
        const wait = view.state === 'waiting' ? ` It waits: ${view.reason}` : '';
        print(view, `${view.name} of ${name} ${done}.${wait}`);
      },
    );
}

async function list({ rest, terminal, print }: Context, [fullName]: readonly string[]): Promise<void> {
  const filter = { repository_id: fullName && (await findRepository(rest, fullName)).id };
  const overview = await rest.get<upkeep.Overview>('/api/v1/upkeep', filter);
  print(overview, upkeepText(overview, terminal));
}
