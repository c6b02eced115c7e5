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
    'my gcc/bin/gcc',
    'my gcc/libexec/cc1',
    'my gcc/license-key',
    'zig/bin/zig',
    '.pyenv/versions/list',
    'python/bin/python',
    'python/lib/os.py',
  ];
  for (const path of paths) {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    writeFileSync(join(home, path), '');
  }
  symlinkSync(join(home, 'pipx/aider/bin/aider'), join(home, '.local/bin/aider'));
  symlinkSync(join(home, 'npm/node_modules/pi/cli.js'), join(home, '.local/bin/pi'));
  symlinkSync(join(home, 'gone'), join(home, '.local/bin/broken'));
  symlinkSync(join(home, 'python'), join(home, '.pyenv/versions/3.15'));
  writeFileSync(join(home, '.local/bin/cc'), `#!/bin/sh\nexec "${home}/my gcc/bin/gcc" "$@"\n`);
  writeFileSync(join(home, '.local/bin/zig'), `#!/bin/sh\nexec ${home}/zig/bin/zig ${home}/notes/diary\n`);
  const { mounts } = findMachineFiles({
    path: ['.', home, join(home, '.cargo/bin'), join(home, '.local/bin')],
    programs: [join(home, 'notes/agent.js')],
    paths: [join(home, '.pyenv')],
    privateFolders: [home],
  });
  const isShown = (path: string) =>
    mounts.some((mount) => mount.access === 'read' && `${home}/${path}/`.startsWith(`${mount.path}/`));
  expect(paths.filter((path) => !isShown(path))).toEqual([
    '.cargo/credentials',
    '.local/share/whoosh/token',
    'notes/diary',
    'my gcc/license-key',
  ]);
});
