import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { repositoryRoot } from '@whoosh/servers/paths';
import { type Machine } from './machine.ts';

/** Runs a target of the Makefile with these settings, on this computer or on a machine. */
export async function make(
  target: string,
  settings: Readonly<Record<string, string>>,
  machine?: Machine,
): Promise<void> {
  const command = ['make', '--no-print-directory', target] as const;
  const [file, args] = (await machine?.inside(...command)) ?? [command[0], command.slice(1)];
  const child = spawn(file, args, {
    cwd: repositoryRoot,
    env: { ...process.env, ...settings },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  const [code] = (await once(child, 'exit')) as [number | null];
  if (code !== 0) throw new Error(`make ${target} ended with code ${code}`);
}
