import { type Folder } from '../common/project.ts';
import { anyVersion } from '../common/tool-needs.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { node } from '../node/node.ts';
import { type PackageManager, usesManager } from '../node/package-manager.ts';
import { packageJsonRecogniser } from '../node/project.ts';
import { BUN } from '../node/versions.ts';

const LOCKS = ['bun.lock', 'bun.lockb'];
const SETTINGS = 'bunfig.toml';

export const bun: Ecosystem = {
  name: 'Bun',
  basedOn: node,
  recogniser: packageJsonRecogniser(describeBun),
  files: { locks: LOCKS, cacheFolders: ['.bun'] },
  commands: { launcher: /bun x/, programRunners: ['bun'] },
  machine: { variables: ['BUN_CONFIG_REGISTRY'], mainProgram: 'bun' },
  home: {
    folders: { BUN_INSTALL: '.bun', BUN_INSTALL_BIN: '.local/bin' },
    installed: ['.bun/install/global'],
    // The Bun of conda-forge looks for SQLite under this name, so `bun:sqlite` would fail.
    mend: '[ ! -e "$CONDA_PREFIX/bin/bun" ] || ln -sf libsqlite3.so.0 "$CONDA_PREFIX/lib/sqlite3"',
  },
};

/** A project with npm's lock file stays with npm. Without any lock file, a script such as `bun test` or the package `@types/bun` shows Bun too. */
function describeBun(folder: Folder): PackageManager | undefined {
  const file = folder.find(...LOCKS, SETTINGS);
  const isShown =
    file !== undefined || /"(?:test"\s*:\s*"bun |@types\/bun"|bun-types")/.test(folder.text('package.json'));
  if (!usesManager(folder, 'bun', isShown && !folder.has('package-lock.json', 'npm-shrinkwrap.json')))
    return undefined;
  const install = `bun install ${folder.has(...LOCKS) ? '--frozen-lockfile' : '--no-save'}`;
  return {
    name: 'bun',
    exec: 'bun run',
    ownRunner: 'bun test',
    testMembers: 'bun test',
    evidence: file ?? 'package.json',
    // Bun is a tool that all checkouts share, because an install would copy its 100 MB into each.
    runtime: anyVersion(BUN),
    install: [`${install} --ignore-scripts`],
    key: [...LOCKS, SETTINGS, 'patches/**'],
    // Bun runs the scripts of a package only while it installs that package, which it now does from its cache.
    setup: ['rm -rf node_modules', install],
  };
}
