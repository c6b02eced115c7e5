import { spawnSync } from 'node:child_process';
import { mkdir, mkdtempDisposable, readdir, utimes } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { deleteAbandonedSockets, SOCKET_NAME, SOCKET_PREFIX } from './abandoned-sockets.ts';

test('the folder of a killed sandbox is deleted, and those of a running and a starting one stay', async () => {
  await using parent = await mkdtempDisposable('/tmp/whoosh-sockets-');
  const folder = (name: string) => join(parent.path, SOCKET_PREFIX + name);
  for (const name of ['killed', 'running', 'starting']) await mkdir(folder(name));
  await using _server = createServer().listen(join(folder('running'), SOCKET_NAME));
  const script = `net.createServer().listen('${SOCKET_NAME}', () => process.kill(process.pid, 'SIGKILL'))`;
  spawnSync(process.execPath, ['-e', script], { cwd: folder('killed') });
  expect(await readdir(folder('killed'))).toEqual([SOCKET_NAME]);
  for (const name of ['killed', 'running']) await utimes(folder(name), 0, 0);
  await deleteAbandonedSockets(parent.path);
  expect(await readdir(parent.path)).toEqual([`${SOCKET_PREFIX}running`, `${SOCKET_PREFIX}starting`]);
});
