import { spawn } from 'node:child_process';
import { flushCompileCache } from 'node:module';
import { fileURLToPath } from 'node:url';
import { type PrintLine } from '@whoosh/servers/messages';
import { type Home } from '../home/home.ts';
import { type Started } from './domain/decisions.ts';

export interface BackgroundStart {
  readonly home: Home;
  readonly started: Started;
}

export interface Report {
  readonly line?: string;
  readonly error?: string;
  readonly isReady?: true;
}

/** Starts WHOOSH in a session of its own, and resolves when it is ready. Until then, Ctrl-C stops it. */
export async function startInBackground(start: BackgroundStart, print: PrintLine): Promise<void> {
  const program = fileURLToPath(new URL('./background.ts', import.meta.url));
  // The new process stays, and needs less memory when it finds its modules compiled.
  flushCompileCache();
  // An inherited pipe would keep the caller's shell waiting.
  const stdio = ['ignore', 'ignore', 'ignore', 'ipc'] as const;
  const child = spawn(process.execPath, [program], {
    cwd: start.home.directory,
    detached: true,
    stdio: [...stdio],
  });
  const stop = (name: NodeJS.Signals): void => void child.kill(name);
  process.on('SIGINT', stop).on('SIGTERM', stop);
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const hear = ({ line, error, isReady }: Report): void => {
    if (line !== undefined) print(line);
    if (error !== undefined) reject(new Error(error));
    if (!isReady) return;
    child.off('message', hear);
    resolve();
  };
  child.on('message', hear).on('error', reject);
  const logs = start.home.isSample ? 'whoosh logs --sample' : 'whoosh logs';
  child.once('close', () => reject(new Error(`WHOOSH has stopped before it was ready. See \`${logs}\`.`)));
  child.send(start);
  try {
    await promise;
  } finally {
    process.off('SIGINT', stop).off('SIGTERM', stop);
    child.off('message', hear);
    if (child.connected) child.disconnect();
    child.unref();
  }
}
