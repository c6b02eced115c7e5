import { mkdirSync, mkdtempDisposableSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { findMachineFiles } from './machine-files.ts';

test("of the user's home, a sandbox gets the programs of the PATH with their installations", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-home-'));
  const home = realpathSync(folder.path);
  const paths = [
    '.cargo/bin/cargo',
    '.cargo/credentials',
    '.local/bin/own',
    '.local/share/whoosh/token',
    'pipx/aider/pyvenv.cfg',
    'pipx/aider/bin/aider',
    'npm/node_modules/pi/cli.js',
    'notes/agent.js',
    'notes/diary',
  ];
  for (const path of paths) {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    writeFileSync(join(home, path), '');
  }
  symlinkSync(join(home, 'pipx/aider/bin/aider'), join(home, '.local/bin/aider'));
  symlinkSync(join(home, 'npm/node_modules/pi/cli.js'), join(home, '.local/bin/pi'));
  const { mounts } = findMachineFiles({
    path: ['.', home, join(home, '.cargo/bin'), join(home, '.local/bin')],
    programs: [join(home, 'notes/agent.js')],
    paths: [],
    privateFolders: [home],
  });
  const isShown = (path: string) =>
    mounts.some((mount) => mount.access === 'read' && `${home}/${path}/`.startsWith(`${mount.path}/`));
  expect(paths.filter((path) => !isShown(path))).toEqual([
    '.cargo/credentials',
    '.local/share/whoosh/token',
    'notes/diary',
  ]);
});
