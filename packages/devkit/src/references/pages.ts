import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createProgram, processTerminal } from '@whoosh/cli';
import { addLauncherCommands } from '@whoosh/launcher';
import { repositoryRoot } from '@whoosh/servers/paths';
import { commandsPage } from './commands.ts';
import { messagesPage } from './messages.ts';
import { metricsPage } from './metrics.ts';
import { migrationsPage } from './migrations.ts';
import { repositoryFilePage, type Schema } from './repository-file.ts';
import { settingsPage } from './settings.ts';

const TEST_CODE = /\.test\.ts$|\/testing\/|^packages\/(testkit|devkit)\//;

const read = (file: string) => readFileSync(join(repositoryRoot, file), 'utf8');

/** The content of each generated reference, by its path from the root of the repository. */
export function referencePages(): Record<string, string> {
  const sources = globSync('{packages,services}/*/src/**/*.ts', { cwd: repositoryRoot })
    .filter((file) => !TEST_CODE.test(file))
    .toSorted();
  const schema = JSON.parse(read('packages/repository-rules/whoosh.schema.json')) as Schema;
  return {
    'docs/reference/commands.md': commandsPage(createProgram(processTerminal(), addLauncherCommands)),
    'docs/reference/messages.md': messagesPage(
      (name) => JSON.parse(read(`packages/contracts/schemas/${name}.schema.json`)) as Schema,
    ),
    'docs/reference/metrics.md': metricsPage(new Map(sources.map((file) => [file, read(file)]))),
    'docs/reference/migrations.md': migrationsPage(),
    'docs/reference/settings.md': settingsPage(read('.env.example')),
    'docs/reference/whoosh-yaml.md': repositoryFilePage(schema),
  };
}
