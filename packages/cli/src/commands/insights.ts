import type { insights } from '@whoosh/contracts';
import { type Command, Option } from 'commander';
import { insightsText } from '../domain/insights-text.ts';
import { findRepository } from '../rest/find-entity.ts';
import { type Run } from './command.ts';

interface Options {
  readonly days: string;
  readonly to?: string;
  readonly by: string;
  readonly repo?: string;
  readonly profile?: string;
  readonly work?: string;
  readonly definitions?: true;
}

export function addInsightsCommand(program: Command, run: Run): void {
  const by = new Option('--by <rows>', 'what one row of the table is').default('repository');
  const command = program
    .command('insights')
    .description('show how many pull requests are merged, how fast, and at what cost')
    .option('--days <number>', 'the length of the period', '30')
    .option('--to <day>', 'its last day in UTC, such as 2026-03-31; the default is today')
    .addOption(by.choices(['repository', 'profile', 'day', 'week', 'month']))
    .option('--repo <owner/name>', 'only this repository')
    .option('--profile <name>', 'only this profile')
    .addOption(new Option('--work <kind>', 'only this kind of work').choices(['requested', 'upkeep']))
    .option('--definitions', 'also print how each figure is computed');
  run<Options>(
    command,
    async ({ rest, print }, _args, { days, to, by: rows, repo, profile, work, definitions }) => {
      const data = await rest.get<insights.Insights>('/api/v1/insights', {
        days,
        to,
        profile,
        work,
        interval: rows === 'repository' || rows === 'profile' ? undefined : rows,
        repository_id: repo && (await findRepository(rest, repo)).id,
      });
      print(data, insightsText(data, rows, definitions === true));
    },
  );
}
