#!/bin/sh
// 2>/dev/null; node=$(node "$0" --print-node) || exit; exec "$node" "$0" "$@"

/**
 * The command `whoosh`. This file is a shell script up to here: the user's Node finds Node 26, and the shell replaces itself with it.
 * So no second process stays, and signals reach the command. The rest runs on any Node >= 20, so it is plain JavaScript.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import module from 'node:module';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

// A sandbox shows the programs of the PATH, but not the rest of WHOOSH.
const { CannotStart, findNode, installNodeInPackage, userCache } = await import('./find-node.mjs').catch(
  explainMissingFile,
);

const root = fileURLToPath(new URL('../..', import.meta.url));
const source = join(root, 'packages/launcher/src/main.ts');
const isCheckout = existsSync(source);
const main = isCheckout ? source : join(root, 'dist/packages/launcher/src/main.js');

try {
  if (process.argv[2] === '--install-node') installNode();
  else if (process.argv[2] === '--print-node') console.log(nodeForMain());
  else await start(nodeForMain());
} catch (cause) {
  if (!(cause instanceof CannotStart)) throw cause;
  console.error(`whoosh: ${cause.message}`);
  process.exitCode = 1;
}

/** npm runs this after the installation. A failure does not undo it, because the first command tries again. */
function installNode() {
  if (isCheckout || !existsSync(main)) return;
  try {
    installNodeInPackage(root);
  } catch (cause) {
    console.error(`whoosh: ${cause.message}`);
  }
}

function nodeForMain() {
  if (isCheckout) {
    const node = join(root, 'node_modules/.bin/node');
    if (existsSync(node)) return node;
    throw new CannotStart(`The packages of this checkout are not installed. Run npm ci in ${root}.`);
  }
  if (existsSync(main)) return findNode(root);
  throw new CannotStart(
    'This installation has no compiled code. From a git address, npm compiles WHOOSH with a script, which did not run. ' +
      'Uninstall whoosh and install it again with --ignore-scripts=false. Or install the tarball from `make pack`, which needs no script.',
  );
}

async function start(node) {
  if (realpathSync(node) !== process.execPath) {
    // Somebody has run this file with `node`. Node 20 cannot replace its process.
    const { status, signal } = spawnSync(node, process.argv.slice(1), { stdio: 'inherit' });
    process.exit(status ?? 128 + (constants.signals[signal] ?? 0));
  }
  // Services and agents inherit the variable, and so they share the code that Node has compiled.
  process.env.NODE_COMPILE_CACHE ||= join(
    isCheckout ? join(root, '.whoosh/cache') : userCache(),
    'compiled-modules',
  );
  module.enableCompileCache();
  await import(pathToFileURL(main).href).catch(explainMissingFile);
}

function explainMissingFile(cause) {
  if (cause?.code !== 'ERR_MODULE_NOT_FOUND') throw cause;
  console.error(
    'whoosh: This command cannot run here, because files of its installation are missing.\n' +
      'Agents and checks in a sandbox of WHOOSH cannot use it, and do not need it: WHOOSH runs the checks itself after each turn.\n' +
      `Elsewhere, install WHOOSH again, or run npm ci in its checkout. ${cause.message.split('\n')[0]}`,
  );
  process.exit(1);
}
