import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { CliError, EXIT } from '@whoosh/cli/error';
import { readSwitch } from '@whoosh/lifecycle/config';
import { commandLine } from '@whoosh/servers/messages';
import { composeAdvice } from '../compose/uses-compose.ts';
import { findRunningHome, type HomeOptions } from '../home/home.ts';

interface Options extends HomeOptions {
  readonly args: readonly string[];
  readonly follow?: boolean;
  readonly tail: string;
}

export async function logs(options: Options): Promise<void> {
  const home = await findRunningHome(options);
  if (!/^\d{1,9}$/.test(options.tail)) throw new CliError(EXIT.usage, '--tail is a number of lines.');
  const wanted = home.isCheckout ? [process.env['SERVICE'] ?? ''] : options.args;
  const follows = home.isCheckout ? readSwitch(process.env, 'FOLLOW', true) : options.follow;
  const directory = join(home.directory, 'logs');
  const all = (await readdir(directory).catch(() => [])).filter((name) => name.endsWith('.log'));
  if (all.length === 0)
    throw new Error(
      composeAdvice(home, '`whoosh compose logs`') ??
        `There are no logs yet. ${commandLine('up')} writes them.`,
    );
  const unknown = wanted.find((service) => !all.some((name) => name.startsWith(service)));
  if (unknown !== undefined) {
    const names = all.map((name) => name.replace('.log', '')).join(', ');
    throw new Error(`There is no log of ${unknown}. The service can be: ${names}.`);
  }
  const files = all.filter((name) => wanted.length === 0 || wanted.some((each) => name.startsWith(each)));
  const args = ['-n', options.tail, ...(follows === true ? ['-F'] : []), ...files];
  const tail = spawn('tail', args, { cwd: directory, stdio: ['ignore', 'inherit', 'inherit'] });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => tail.kill(signal));
  await once(tail, 'close');
}
