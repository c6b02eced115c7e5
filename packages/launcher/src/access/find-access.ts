import { existsSync } from 'node:fs';
import { commandLine } from '@whoosh/servers/messages';
import { composeFolder } from '../compose/settings.ts';
import { findHome, findRunningHome, type HomeOptions, isAtWork, loadSettings } from '../home/home.ts';
import { readRunningDevFile } from '../run/dev-file.ts';
import { deployedSecretsFile } from '../stack/roll-out.ts';
import { stackName } from '../stack/stack-options.ts';
import { type Access } from './access.ts';
import { composeAccess } from './compose-access.ts';
import { localAccess } from './local-access.ts';
import { stackAccess } from './stack-access.ts';

export interface AccessOptions extends HomeOptions {
  readonly stack?: string;
  readonly compose?: boolean;
}

/** Chooses the stack that is named, else the running `whoosh up`, else what was deployed from this machine. */
export async function findAccess(options: AccessOptions): Promise<Access> {
  const home = await (options.stack || options.compose ? findHome(options) : findRunningHome(options));
  const env: NodeJS.ProcessEnv = { ...loadSettings(home), ...(options.stack && { STACK: options.stack }) };
  if (options.compose) return await composeAccess(composeFolder(home), env);
  if (env['STACK']) return stackAccess(env);
  if (await isAtWork(home)) {
    const file = await readRunningDevFile(home.directory);
    if (file === undefined) throw new Error('WHOOSH is starting. Try again when it is ready.');
    return localAccess(home, file);
  }
  if (!home.isSample && existsSync(deployedSecretsFile(stackName(env)))) return stackAccess(env);
  if (existsSync(composeFolder(home))) return await composeAccess(composeFolder(home), env);
  throw new Error(`WHOOSH does not run. Start it with ${commandLine('up')}, or name a stack with --stack.`);
}
