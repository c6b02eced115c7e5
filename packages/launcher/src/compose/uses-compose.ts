import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { commandLine } from '@whoosh/servers/messages';
import { type Home } from '../home/home.ts';
import { lastDataDirectory, readGiteaServer } from '../run/data-directory.ts';
import { type Env } from '../run/dev-settings.ts';
import { composeFolder } from './settings.ts';
import { COMPOSE_FILE } from './write-project.ts';

/** Whether a command means the WHOOSH in Compose: by its flag, or because the data folder has no other one. */
export async function usesCompose(home: Home, env: Env, flag: boolean | undefined): Promise<boolean> {
  if (flag === true) return true;
  if (env['STACK'] || home.isSample || !existsSync(join(composeFolder(home), COMPOSE_FILE))) return false;
  if ((await readGiteaServer(await lastDataDirectory(home.directory))) === undefined) return true;
  process.stderr.write('  ! This uses the data of `whoosh up`. For the WHOOSH in Compose, add --compose.\n');
  return false;
}

/** For a command that has found nothing of `whoosh up`. Undefined when the data folder has no Compose project either. */
export function composeAdvice(home: Home, command: string): string | undefined {
  if (!existsSync(join(composeFolder(home), COMPOSE_FILE))) return undefined;
  return `Nothing of ${commandLine('up')} runs. For the WHOOSH in Docker Compose, use ${command}.`;
}
