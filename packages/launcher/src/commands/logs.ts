/** `make logs`: what all processes of the dev run print, or one of them (`SERVICE=council`), as it comes. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { spawn } from 'node:child_process';
import { readDevSettings } from '../run/dev-settings.ts';
import { loadEnvironment } from '../files/load-environment.ts';

const directory = join(readDevSettings(loadEnvironment()).directory, 'logs');
const wanted = process.env['SERVICE'] ?? '';
const all = (existsSync(directory) ? readdirSync(directory) : []).filter((name) => name.endsWith('.log'));
const files = all.filter((name) => name.startsWith(wanted));
if (files.length === 0) {
  const names = all.map((name) => name.replace('.log', '')).join(', ');
  console.error(
    all.length === 0
      ? 'There are no logs yet. `make run-dev` writes them.'
      : `There is no log of ${wanted}. SERVICE can be: ${names}.`,
  );
  process.exit(1);
}
const follow = process.env['FOLLOW'] === 'false' ? [] : ['-F'];
const tail = spawn('tail', ['-n', '40', ...follow, ...files], { cwd: directory, stdio: 'inherit' });
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => tail.kill(signal));
tail.once('close', () => process.exit(0));
